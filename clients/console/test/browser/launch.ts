import { readFileSync } from 'node:fs'
import type { Browser, Page } from 'playwright-core'
import { chromium, firefox } from 'playwright-core'

export type BrowserName = 'chromium' | 'firefox'

/** The Go tests' settings for Firefox: no look-ups, and a fake microphone and camera. */
function preferences(): Record<string, string | number | boolean> {
  const file = readFileSync(new URL('../../../../testbed/peer/firefox-prefs.js', import.meta.url), 'utf8')
  // The mock has no media address. Unlike Chromium, Firefox would give up waiting for one.
  const iceGracePeriod = 'user_pref("media.peerconnection.ice.trickle_grace_period", 3600000);'
  const lines = `${file}\n${iceGracePeriod}`.matchAll(/^user_pref\((.+), (.+)\);$/gm)
  return Object.fromEntries([...lines].map((m) => [JSON.parse(m[1]) as string, JSON.parse(m[2]) as string | number | boolean]))
}

const disabledFeatures = [
  // Each window would load the address bar's pop-ups as two hidden pages, for two seconds of CPU time.
  'WebUIOmniboxPopup', 'WebUIOmniboxAimPopup',
  // Playwright disables these, and our switch replaces its own.
  'AvoidUnnecessaryBeforeUnloadCheckSync', 'DestroyProfileOnBrowserClose', 'DialMediaRouteProvider',
  'GlobalMediaControls', 'HttpsUpgrades', 'LensOverlay', 'MediaRouter', 'PaintHolding', 'ThirdPartyStoragePartitioning',
  'BlockOriginHeaderModificationOnRedirect', 'AvoidCorsURLLoaderRestartOnRedirect', 'Translate', 'OptimizationHints',
  'NetworkTimeServiceQuerying', 'AimEnabled',
]

/** If a switch is given twice, Chromium uses the last one. */
const settings = (more: string[]) => ({
  executablePath: process.env.CHROMIUM ?? '/usr/bin/chromium',
  args: [
    '--lang=zh-CN', '--accept-lang=zh-CN',
    '--no-sandbox', '--disable-gpu', '--use-fake-ui-for-media-stream', '--use-fake-device-for-media-stream',
    '--autoplay-policy=no-user-gesture-required', `--disable-features=${disabledFeatures.join()}`, ...more,
  ],
})

/** An installed browser with a fake microphone and camera. */
export const launch = (name: BrowserName = 'chromium', ...more: string[]): Promise<Browser> => name === 'firefox'
  // The channel "moz-firefox" controls an installed Firefox by WebDriver BiDi.
  ? firefox.launch({ channel: 'moz-firefox', executablePath: process.env.FIREFOX ?? '/usr/bin/firefox-esr', firefoxUserPrefs: preferences() })
  : chromium.launch(settings(more))

/** Chromium with a home folder that contains the user's trusted CAs. */
export const launchAt = (home: string, ...more: string[]): Promise<Browser> => chromium.launch({ ...settings(more), env: { ...process.env, HOME: home } })

/** Logs in at the mock server. */
export async function login(page: Page, url: string): Promise<void> {
  await page.goto(url)
  await page.getByTestId('login-user').fill('admin')
  await page.getByTestId('login-password').fill('secret')
  await page.getByTestId('login-submit').click()
  await page.getByTestId('nav-dispatch').waitFor()
}

/** The names of the pages in the menu. The mock's user has all of them, which `pages.test.ts` checks. */
export const pageNames = (page: Page): Promise<string[]> => page.locator('nav [data-testid^="nav-"]')
  .evaluateAll((buttons) => buttons.map((button) => button.dataset.testid!.slice('nav-'.length)))

/** Opens a page as a user does: by its section in the rail, and then by its tab. */
export async function visit(page: Page, name: string): Promise<void> {
  if (name === 'plot') return await visit(page, 'dispatch').then(() => page.getByTestId('tab-plot').click())
  const tab = page.getByTestId(`nav-${name}`)
  if (!(await tab.isVisible())) await page.getByTestId(`rail-${await tab.getAttribute('data-section')}`).click()
  await tab.click()
}
