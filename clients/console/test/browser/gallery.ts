import { mkdirSync } from 'node:fs'
import type { Page } from 'playwright-core'
import { seriousFindings } from './findings.ts'
import { pageNames, visit } from './launch.ts'
import { Night } from './typhoon/night.ts'

// npm run gallery -- FOLDER [PROGRAM]: takes pictures of every page on a busy night with the real server, light and
// dark, and makes the README's picture. Fails on a serious finding of axe-core. SIZES and PAGES limit it.
const [folder = 'test/browser/shots', program = '../../bin/guantong'] = process.argv.slice(2)
const sizes = (process.env.SIZES ?? '1366x768,1920x1080,3840x2160').split(',')
  .map((size) => ({ width: parseInt(size), height: Number(size.split('x')[1]) }))
/** Time for the tiles and lists of a page. Polling never lets the network rest. */
const SETTLE_MS = 500
mkdirSync(folder, { recursive: true })
let findings = 0

async function shoot(page: Page, name: string, inSizes = sizes): Promise<void> {
  for (const size of inSizes) {
    await page.setViewportSize(size)
    for (const colorScheme of ['dark', 'light'] as const) {
      await page.emulateMedia({ colorScheme })
      await page.waitForTimeout(SETTLE_MS)
      await page.screenshot({ path: `${folder}/${size.width}-${colorScheme}-${name}.jpg` })
      if (size === sizes[0]) findings += await seriousFindings(page, `${colorScheme}-${name}`)
    }
  }
  await page.setViewportSize(sizes[0])
}

async function readmePicture({ desk, phone, browser }: Night): Promise<void> {
  await desk.setViewportSize({ width: 1536, height: 864 })
  await desk.locator('.toasts button').first().waitFor({ state: 'detached' })
  await desk.waitForTimeout(SETTLE_MS)
  const image = async (page: Page, style: string) =>
    `<img src="data:image/png;base64,${(await page.screenshot()).toString('base64')}" style="${style}">`
  const images = await image(desk, 'border-radius: 10px')
    + await image(phone.page, 'border: 12px solid #111; border-radius: 32px')
  const sheet = await browser.newPage({ viewport: { width: 2000, height: 912 } })
  const bodyStyle = 'display: flex; gap: 32px; align-items: center; margin: 24px; background: #dde4ee'
  await sheet.setContent(`<body style="${bodyStyle}">${images}`)
  await sheet.screenshot({ path: `${folder}/picture.jpg`, quality: 85 })
  await sheet.close()
}

/** What opens over the working screen. */
async function shootParts(desk: Page): Promise<void> {
  for (const [name, selector] of Object.entries({
    card: '.alert .who', history: '[data-testid=group-10011-history]', legend: '[data-testid=legend-open]',
    search: '[data-testid=search-open]', nearest: '.alert [data-testid$=-nearest]',
  })) {
    await desk.locator(selector).click()
    await shoot(desk, name, sizes.slice(0, 1))
    await desk.keyboard.press('Escape')
  }
  await desk.getByTestId('plot-fit').click()
}

await Night.run(program, async (night) => {
  await night.beginShift()
  const { desk, phone } = night
  await desk.getByTestId('group-10011-select').click()
  await phone.talk(1500)
  await night.worsen()
  await night.callForHelp()
  await readmePicture(night)
  await phone.context.close()
  await shootParts(desk)
  await night.site.dispatcher('POST', '/orders', { groups: [10021], text: '溪水猛涨，全村立即沿公路撤到中心小学' })
  await night.ringTwice()
  for (const name of process.env.PAGES?.split(',') ?? await pageNames(desk)) {
    await visit(desk, name)
    await shoot(desk, name)
  }
  await desk.context().close()
  const screen = await night.openScreen()
  await screen.locator('[data-drawn-by]').waitFor()
  await shoot(screen, 'screen', [...sizes, { width: 480, height: 270 }])
  await screen.close()
  const admin = await night.open()
  await shoot(admin, 'login')
  await visit(await night.logIn(admin, 'sysadmin'), 'admin')
  await admin.getByTestId('own-confirm').click()
  await shoot(admin, 'admin')
  await admin.getByTestId('admin-basemaps').click()
  await shoot(admin, 'basemaps')
  for (const fault of night.faults) console.log(fault)
  findings += night.faults.length
})
console.log(`${findings} findings`)
process.exit(findings ? 1 : 0)
