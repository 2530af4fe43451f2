import type { Browser, BrowserContext, Locator, Page } from 'playwright-core'
import { conferences } from '../../mock/conference.ts'
import * as data from '../../mock/data.ts'
import type { Live } from '../../mock/live.ts'
import { Mock } from '../../mock/server.ts'

/** A console in a browser, at a mock site of two nodes. */
export interface Scene {
  mock: Mock
  second: Mock
  context: BrowserContext
  page: Page
  id: (name: string) => Locator
  /** Does something at both nodes, whichever one the console uses. */
  live: (action: (node: Live) => void) => void
  /** Takes a picture. The page first gets a moment to load its lists and to finish animations. */
  shot: (name: string) => Promise<void>
  close: () => Promise<void>
}
export interface Look { browser: Browser; width: number; height: number; dist: string; out: string; name: string; themes: ('light' | 'dark')[] }

const SETTLE_MS = 350

export async function open(l: Look): Promise<Scene> {
  // Reset the mock's shared data, which the previous scene has changed.
  data.lost.clear()
  data.alerts.length = data.calls.length = 0
  conferences.length = 2
  Object.assign(data.positions[1], { occupant: 'admin', since: data.START })
  const [mock, second] = [new Mock(l.dist), new Mock(l.dist)]
  await Promise.all([mock.listen(), second.listen()])
  mock.beside(second, 'node-2')
  // Announce pings 1.5 s apart, since this busy process may send them late.
  for (const node of [mock, second]) node.live.promised = 1500
  const context = await l.browser.newContext({ viewport: { width: l.width, height: l.height }, locale: 'zh-CN', permissions: ['microphone'] })
  const page = await context.newPage()
  page.on('console', (m) => { if (['error', 'warning'].includes(m.type())) console.log(`${l.name}: ${m.text()}`) })
  page.on('pageerror', (e) => console.log(`${l.name}: ${e.stack}`))
  const shot = async (name: string) => {
    await page.waitForTimeout(SETTLE_MS)
    for (const theme of l.themes) {
      await page.evaluate((t) => { document.documentElement.dataset.theme = t }, theme)
      await page.screenshot({ path: `${l.out}/${l.name}-${name}${theme === 'dark' ? '-dark' : ''}.png` })
    }
  }
  const close = async () => { await context.close(); await Promise.all([mock.close(), second.close()]) }
  return { mock, second, context, page, id: (name) => page.getByTestId(name), live: (action) => { action(mock.live); action(second.live) }, shot, close }
}
