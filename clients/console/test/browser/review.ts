import { execFileSync } from 'node:child_process'
import { mkdirSync, rmSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { pathToFileURL } from 'node:url'
import type { Page } from 'playwright-core'
import { Checks, expect } from './day/checks.ts'
import { FRESH, go, login, open } from './day/desk.ts'
import { trusting } from './day/trust.ts'
import { Cameras } from './gallery/cameras.ts'
import { launchAt } from './launch.ts'
import { Site } from './rescue/site.ts'

// npm run review -- FOLDER [PROGRAM]: cameras' recordings in a timeline and in its export, with the real server.
const [folder = 'shots', program = '../../bin/guantong'] = process.argv.slice(2)
mkdirSync(folder, { recursive: true })
const c = new Checks()
const site = await Site.prepare(program)
const cameras = new Cameras()
await cameras.configure(site.node, ['水库大坝'])
const browser = await launchAt(await trusting(c, site.node))
const SEEK_S = 6

/** Jumps into the recording, plays for a while, and compares the video's time with the player's. */
async function followsTheClock(page: Page, from: number, name: string): Promise<void> {
  const video = page.getByTestId('review-video')
  await page.getByTestId('review-skip').uncheck()
  await page.getByTestId('review-bar').evaluate((bar: HTMLInputElement, at) => {
    bar.value = String(at)
    for (const type of ['input', 'change']) bar.dispatchEvent(new Event(type))
  }, from + SEEK_S * 1000)
  await video.waitFor()
  await page.getByTestId('review-play').click()
  await pause(3000)
  await page.getByTestId('review-play').click()
  await pause(500)
  const shown = await video.evaluate((v: HTMLVideoElement) => (v.videoWidth ? v.currentTime : NaN))
  const clock = (Number(await page.getByTestId('review-time').getAttribute('data-at')) - from) / 1000
  await page.screenshot({ path: join(folder, `${name}.png`) })
  expect(clock > SEEK_S && Math.abs(shown - clock - 0.5) < 1, `the video is at ${shown} s, and the clock at ${clock} s`)
}
try {
  await site.found()
  await cameras.start()
  const desk = await open(browser, site.node.url, { viewport: { width: 1366, height: 768 } })
  await login(desk, 'zhiban', FRESH)
  await pause(6000)
  const from = Date.now()
  await pause(20_000)
  const { id } = await site.dispatcher<{ id: string }>('POST', '/timelines', { title: '水库', from, to: from + 14_000 })
  await c.check('a recording follows the clock at the desk', async () => {
    await go(desk, 'review')
    await desk.id('review-choice').selectOption(id)
    await followsTheClock(desk.page, from, 'desk')
  })
  await c.check('and in the export', async () => {
    await desk.id('review-export').click()
    await desk.id('review-with-video').check()
    const [download] = await Promise.all([desk.page.waitForEvent('download'), desk.id('review-download').click()])
    const [zip, unpacked] = [join(folder, 'review.zip'), resolve(folder, 'export')]
    await download.saveAs(zip)
    rmSync(unpacked, { recursive: true, force: true })
    execFileSync('unzip', ['-q', zip, '-d', unpacked])
    const index = join(unpacked, download.suggestedFilename().replace('.zip', ''), 'index.html')
    await desk.page.goto(pathToFileURL(index).href)
    await followsTheClock(desk.page, from, 'export')
  })
} finally {
  cameras.close()
  await Promise.all([browser.close(), site.close()])
}
process.exit(c.report())
