import type { Page } from 'playwright-core'
import type { Change } from './presser.ts'

/** The most presses that lead to a control. */
const MAX_DEPTH = 4

/** The controls that have sent a change, and those among them that sent one twice. */
export interface Findings { pressed: number; submitting: string[]; doubled: string[] }

const isMenu = (name: string) => /^(nav|tab)-/.test(name)
const isDoubled = (changes: Change[]) => changes.some((a) => changes.some((b) => a.what === b.what && a.key !== b.key))

/** Presses every control twice that can be reached from the page as it opens. */
export async function walk(page: Page, ready: string): Promise<Findings> {
  const found: Findings = { pressed: 0, submitting: [], doubled: [] }
  const seen = new Set<string>()
  const [url, stored] = [page.url(), await page.evaluate(() => JSON.stringify(localStorage))]
  const press = (name: string) => page.evaluate((x) => window.presser.press(x), name)
  const pressTwice = (name: string) => page.evaluate((x) => window.presser.pressTwice(x), name)

  async function reopen(): Promise<string[]> {
    await page.goto(new URL('/reach.html', url).href) // an empty page
    await page.evaluate((x) => { localStorage.clear(); sessionStorage.clear(); Object.assign(localStorage, JSON.parse(x)) }, stored)
    await page.goto(url)
    await page.locator(ready).first().waitFor({ state: 'attached' })
    return await page.evaluate(() => { window.presser.intercept(); return window.presser.controls() })
  }
  /** Opening the page anew takes long, so it comes last. */
  async function reach(way: string[], name: string) {
    const outcome = await pressTwice(name)
    if (outcome) return outcome
    const controls = await page.evaluate(() => window.presser.closeDialogs().then(() => window.presser.controls()))
    if (controls.includes(name)) return await pressTwice(name)
    if (home && !isMenu(way[0] ?? name) && controls.includes(home)) await press(home)
    else if (!controls.includes(way[0] ?? name)) await reopen()
    const again = await follow(way, name)
    if (again || way.length !== 1 || !isMenu(way[0])) return again
    await reopen() // an earlier press has changed what this page of the menu shows
    return await follow(way, name)
  }
  async function follow(way: string[], name: string) {
    for (const step of way) await press(step)
    return await pressTwice(name)
  }
  async function explore(way: string[], controls: string[]): Promise<void> {
    const unseen = controls.filter((name) => !seen.has(name))
    for (const name of unseen) seen.add(name)
    for (const name of unseen) {
      const outcome = await reach(way, name)
      if (!outcome) continue
      found.pressed++
      if (outcome.changes.length) found.submitting.push(name)
      if (isDoubled(outcome.changes)) found.doubled.push(name)
      if (way.length < MAX_DEPTH) await explore([...way, name], outcome.controls)
    }
  }
  // The menu comes last, so that the first page is still there for its own controls.
  const atStart = await reopen()
  const home = atStart.find(isMenu)
  await explore([], [...atStart.filter((name) => !isMenu(name)), ...atStart.filter(isMenu)])
  return found
}
