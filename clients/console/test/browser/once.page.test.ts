// @vitest-environment node
import { readFileSync } from 'node:fs'
import type { Browser, BrowserContextOptions, Locator, Page } from 'playwright-core'
import { afterAll, afterEach, beforeAll, beforeEach, expect, it } from 'vitest'
import * as data from '../mock/data'
import { CODE } from '../mock/phones'
import { run } from '../mock/plans'
import { Mock } from '../mock/server'
import { own, receipts, warn } from '../mock/warnings'
import { sources } from '../unit/sources'
import { launch, login, visit } from './launch'
import { installPresser } from './once/presser'
import { walk } from './once/walk'

/** Only a test that hangs takes so long. */
const LIMIT_MS = 600_000
const PHONE_READY = '[data-testid=media-state][data-connected=true]'
const texts = sources('src').filter((f) => /(texts|words)\.ts$/.test(f)).map((f) => readFileSync(f, 'utf8')).join('\n')
let browser: Browser
let site: Mock
beforeAll(async () => { browser = await launch() }, LIMIT_MS)
afterAll(() => browser.close())
beforeEach(async () => { site = new Mock('dist'); await site.listen() })
afterEach(async () => {
  for (const context of browser.contexts()) await context.close()
  await site.close()
})

async function open(options: BrowserContextOptions): Promise<Page> {
  const context = await browser.newContext({ ...options, serviceWorkers: 'block', acceptDownloads: false })
  context.setDefaultTimeout(120_000)
  await context.addInitScript(installPresser, texts)
  return await context.newPage()
}
async function openDesk(): Promise<Page> {
  const page = await open({ viewport: { width: 1366, height: 768 } })
  await login(page, site.url)
  return page
}
async function openPhone(): Promise<Page> {
  data.messages.length = own.length = receipts.length = 0 // they would cover the screen until confirmed
  const page = await open({ viewport: { width: 390, height: 844 }, isMobile: true, hasTouch: true })
  await page.goto(`${site.url}/m#${CODE}`)
  await page.getByTestId('enrol-name').fill('王芳')
  await page.getByTestId('enrol-go').tap()
  await page.locator(PHONE_READY).waitFor()
  return page
}

/** Waits until a button takes presses. A new one is paused only in its first frame. */
const untilReady = (button: Locator) => button.evaluate(async (b) => {
  for (let calm = 0; calm < 3; calm = b.matches('[data-still], [aria-disabled]') ? 0 : calm + 1) {
    await new Promise(requestAnimationFrame)
  }
})

/** Presses a spot twice, as a hand does. The presses are dated 0.15 s apart, however long `between` takes. */
async function pressSpotTwice(control: Locator, by: 'mouse' | 'touch', between: () => Promise<unknown>): Promise<void> {
  await untilReady(control)
  const box = (await control.boundingBox())!
  const [x, y, start] = [box.x + box.width / 2, box.y + box.height / 2, Date.now() / 1000]
  const input = await control.page().context().newCDPSession(control.page())
  async function press(clickCount: number, timestamp: number): Promise<void> {
    if (by === 'touch') {
      await input.send('Input.dispatchTouchEvent', { type: 'touchStart', touchPoints: [{ x, y }], timestamp })
      await input.send('Input.dispatchTouchEvent', { type: 'touchEnd', touchPoints: [], timestamp })
      return
    }
    for (const type of ['mousePressed', 'mouseReleased'] as const) {
      await input.send('Input.dispatchMouseEvent', { type, x, y, button: 'left', clickCount, timestamp })
    }
  }
  await press(1, start)
  await between()
  await press(2, start + 0.15)
  await control.page().evaluate(() => window.presser.controls()) // waits for what the press has sent
}

it('adds one step to a running plan for a double click', async () => {
  const page = await openDesk()
  await visit(page, 'plans')
  site.commit('plan_run', run.id, run)
  await page.getByTestId('run-add').click()
  await page.getByTestId('step-kind').selectOption('message')
  await page.getByTestId('step-title').fill('巡堤')
  await page.getByTestId('step-to').locator('input').fill('值班席')
  await page.getByTestId('step-text').fill('每小时一次')
  const added = () => site.requests.filter((r) => r === `POST /api/v1/plan-runs/${run.id}/steps`)
  // The mock refuses the step, so the form stays, and is ready again for the second click.
  const isAnswered = async () => {
    await expect.poll(added, { timeout: LIMIT_MS }).toHaveLength(1)
    await untilReady(page.getByTestId('step-add'))
  }
  await pressSpotTwice(page.getByTestId('step-add'), 'mouse', isAnswered)
  expect(added()).toHaveLength(1)
}, LIMIT_MS)

it('makes one change when any control of the desk is pressed twice', async () => {
  const found = await walk(await openDesk(), '[data-testid=group-10001-listen]')
  console.log(`The desk: ${found.pressed} controls pressed, of which ${found.submitting.length} submit`)
  expect(found.doubled).toEqual([])
  expect(found.submitting.length).toBeGreaterThan(40) // half of today's, so the walk hasn't got stuck
}, LIMIT_MS)

it('makes one change when any control of the phone is pressed twice', async () => {
  const found = await walk(await openPhone(), PHONE_READY)
  console.log(`The phone: ${found.pressed} controls pressed, of which ${found.submitting.length} submit`)
  expect(found.doubled).toEqual([])
  expect(found.submitting.length).toBeGreaterThan(8)
}, LIMIT_MS)

it('finds a form that goes round the mechanism', async () => {
  const page = await open({})
  await page.addInitScript(() => addEventListener('load', () => {
    document.body.innerHTML = '<form><input><button data-testid="bare">Send</button></form>'
    document.forms[0].addEventListener('submit', (e) => {
      e.preventDefault()
      void fetch('/api/v1/entries', { method: 'POST', body: '{}' })
    })
  }))
  await page.goto(`${site.url}/reach.html`)
  expect((await walk(page, 'form')).doubled).toEqual(['bare'])
}, LIMIT_MS)

it('confirms only what was on the phone\'s screen for a double tap', async () => {
  const page = await openPhone()
  for (const title of ['暴雨红色预警', '台风红色预警']) warn(site, { title })
  const screen = page.getByTestId('own-warning')
  await screen.filter({ hasText: '还有' }).waitFor()
  const [first, second] = (await screen.getAttribute('aria-label')) === own[0].title ? own : [own[1], own[0]]
  const confirmed = () => receipts.filter(([, state]) => state === 'confirmed').map(([id]) => id)
  const secondIsReady = () => untilReady(screen.filter({ hasText: second.title }).getByTestId('confirm'))
  await pressSpotTwice(page.getByTestId('confirm'), 'touch', secondIsReady)
  await expect.poll(confirmed, { timeout: LIMIT_MS }).toEqual([first.id])
  expect(await screen.getAttribute('aria-label')).toBe(second.title)

  await page.getByTestId('confirm').tap()
  await expect.poll(confirmed, { timeout: LIMIT_MS }).toEqual([first.id, second.id])
}, LIMIT_MS)
