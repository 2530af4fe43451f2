// @vitest-environment node
import type { Browser, Page } from 'playwright-core'
import { afterAll, beforeAll, expect, it } from 'vitest'
import * as data from '../mock/data'
import { CODE } from '../mock/phones'
import { Mock } from '../mock/server'
import { own, receipts, warn } from '../mock/warnings'
import { launch } from './launch'

/** A GIF of one pixel. */
const photo = Buffer.from('R0lGODlhAQABAAAAACwAAAAAAQABAAA=', 'base64')
let browser: Browser
let site: Mock
beforeAll(async () => { browser = await launch() }, 120000)
afterAll(async () => { await browser.close(); await site.close() })

const waitForOutbox = (page: Page, n: number) =>
  page.locator(`[data-testid=outbox][data-waiting="${n}"]`).waitFor({ state: 'attached' })

it('opens without a network, and sends what was written there once, also after it was closed', async () => {
  data.messages.length = 0 // some of the mock's messages would cover the screen until confirmed
  site = new Mock('dist')
  const url = await site.listen()
  const phone = await browser.newContext({ viewport: { width: 390, height: 844 }, isMobile: true, hasTouch: true })
  phone.setDefaultTimeout(120000) // on a busy machine
  let page = await phone.newPage()
  await page.goto(`${url}/m#${CODE}`)
  expect(page.url()).toBe(`${url}/m`) // the invitation's code is removed from the address bar
  await page.getByTestId('enrol-name').fill('王芳')
  await page.getByTestId('enrol-go').tap()
  await page.locator('[data-testid=media-state][data-connected=true]').waitFor()
  await page.evaluate(() => navigator.serviceWorker.ready.then(() => undefined))

  // Write a text and a photo while the server is down.
  await site.close()
  await page.getByTestId('tab-write').tap()
  await page.getByTestId('chat-10001').tap()
  await page.getByTestId('text').fill('堤坝正常')
  await page.getByTestId('send').tap()
  await waitForOutbox(page, 1)
  await page.getByTestId('album').setInputFiles({ name: 'dam.gif', mimeType: 'image/gif', buffer: photo })
  await waitForOutbox(page, 2)
  await page.close()

  // Reopen the page, still offline, then start the server again.
  page = await phone.newPage()
  await page.goto(`${url}/m`)
  await waitForOutbox(page, 2)
  site = new Mock('dist') // the phone is still enrolled, but its session is gone
  await site.listen(Number(new URL(url).port))
  await waitForOutbox(page, 0)
  expect(data.messages.map((m) => [m.text, m.attachments?.[0]?.size])).toEqual([['堤坝正常', undefined], ['照片', photo.length]])

  // The confirmation of a warning waits in the outbox too.
  const rain = warn(site)
  await page.getByTestId('own-warning').waitFor()
  await site.close()
  await page.getByTestId('confirm').tap()
  await waitForOutbox(page, 1)
  site = new Mock('dist')
  await site.listen(Number(new URL(url).port))
  await waitForOutbox(page, 0)
  expect(receipts.filter(([, state]) => state === 'confirmed')).toEqual([[rain.id, 'confirmed']])
}, 240000)

it('keeps its tabs on a small screen, and lets a tap on "need help" be undone', async () => {
  data.messages.length = own.length = receipts.length = 0 // an earlier warning would cover the screen
  await site.close()
  site = new Mock('dist')
  const phone = await browser.newContext({ viewport: { width: 360, height: 560 }, isMobile: true, hasTouch: true })
  phone.setDefaultTimeout(120000)
  const page = await phone.newPage()
  await page.goto(`${await site.listen()}/m#${CODE}`)
  await page.getByTestId('enrol-name').fill('李强')
  await page.getByTestId('enrol-go').tap()
  await page.locator('[data-testid=media-state][data-connected=true]').waitFor()
  const tabsEnd = () => page.getByTestId('tab-write').evaluate((tab) => Math.floor(tab.getBoundingClientRect().bottom))
  expect(await tabsEnd()).toBeLessThanOrEqual(560)

  warn(site, { answers: {} })
  await page.getByTestId('answer-help').tap()
  await page.getByTestId('own-warning').getByTestId('undo').waitFor()
  await page.getByTestId('confirm').tap()
  await page.getByTestId('own-warning').waitFor({ state: 'detached' })
  expect(await tabsEnd()).toBeLessThanOrEqual(560)

  // The warning's bar and the other news leave the status keys whole.
  await page.getByTestId('in-force').waitFor()
  const cutOff = await page.getByTestId('status-needs_support').evaluate((key) =>
    key.getBoundingClientRect().bottom - key.closest('.view')!.getBoundingClientRect().bottom)
  expect(cutOff).toBeLessThan(1)
}, 240000)
