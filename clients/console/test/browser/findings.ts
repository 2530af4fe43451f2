import axe from 'axe-core'
import type { Page } from 'playwright-core'

/** Checks a page with axe-core. It prints the serious and critical findings, and counts their elements. */
export async function seriousFindings(page: Page, name: string): Promise<number> {
  if (!await page.evaluate(() => 'axe' in window)) await page.evaluate(axe.source)
  const found = await page.evaluate(() =>
    (window as unknown as { axe: typeof axe }).axe.run({ resultTypes: ['violations'] }))
  const serious = found.violations.filter((v) => v.impact === 'serious' || v.impact === 'critical')
  for (const v of serious) {
    console.log(`${name}: ${v.id} (${v.impact}): ${v.help}`)
    for (const n of v.nodes.slice(0, 5)) {
      console.log(`  ${n.target.join(' ')}: ${n.any.concat(n.all, n.none).map((c) => c.message).join('; ')}`)
    }
  }
  return serious.reduce((sum, v) => sum + v.nodes.length, 0)
}
