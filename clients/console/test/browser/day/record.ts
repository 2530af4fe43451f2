import { readFileSync } from 'node:fs'
import type { Browser } from 'playwright-core'
import type { Checks } from './checks.ts'
import { expect, until } from './checks.ts'
import type { Desk } from './desk.ts'
import { FRESH, go, login, open, renew, talk } from './desk.ts'
import type { Site } from './founding.ts'

/** Saved files contain what the page shows, in readable form. */
export async function saved(c: Checks, s: Site, desk: Desk): Promise<void> {
  await go(desk, 'dispatch')
  await talk(desk, 1500) // shorter presses don't count as speech
  await c.check('the journal saves what it shows, with names and sound', async () => {
    await go(desk, 'journal')
    await desk.id('journal-group').selectOption(s.rescue)
    await desk.page.locator('.burst', { hasText: '抢险一队' }).first().waitFor()
    const [file] = await Promise.all([desk.page.waitForEvent('download'), desk.id('export').click()])
    expect(file.url().includes(`groups=${s.rescue}`), file.url())
    // A ZIP stores file names uncompressed.
    const fileExtensions = [...readFileSync(await file.path()).toString('utf8').matchAll(/[^\0/]+\.(csv|wav|ogg|mp3|m4a)/g)].map((m) => m[1])
    expect(fileExtensions.includes('csv') && fileExtensions.some((n) => n !== 'csv'), fileExtensions)
  })
  await c.check('messages are saved as a table with names and Beijing time', async () => {
    await go(desk, 'messages')
    await desk.id(`thread-${s.rescue}`).click()
    const [file] = await Promise.all([desk.page.waitForEvent('download'), desk.id('message-export').click()])
    const text = readFileSync(await file.path(), 'utf8')
    expect(/北京时间/.test(text) && /王芳/.test(text) && /20\d\d-\d\d-\d\d \d\d:\d\d/.test(text), text.slice(0, 300))
  })
}

/** The audit log shows readable texts instead of internal keys, and can be searched by person. */
export async function audited(c: Checks, browser: Browser, s: Site, password: string): Promise<void> {
  const desk = await open(browser, s.url)
  await login(desk, 'auditadmin', password)
  await renew(desk, password, FRESH)
  await c.check("the audit speaks people's words, and is searched by person", async () => {
    await go(desk, 'audit')
    const rows = desk.id('audit').locator('tbody tr')
    await rows.first().waitFor()
    const actions = (await rows.locator('td:nth-child(3)').allTextContents()).join()
    expect(!/[a-z]+[._][a-z]+/.test(actions), actions)
    await desk.id('audit-who').fill('王芳')
    await desk.id('audit-search').click()
    const people = () => rows.locator('td:nth-child(2)').allTextContents()
    await until(async () => { const p = await people(); return p.length > 0 && p.every((x) => x.includes('王芳')) }, people)
  })
  await desk.close()
}
