import { mkdirSync } from 'node:fs'
import type { Page } from 'playwright-core'
import { seriousFindings } from '../findings.ts'
import type { Night } from '../typhoon/night.ts'

export interface Size { width: number; height: number }
/** Time for the tiles and lists of a page. Polling never lets the network rest. */
const SETTLE_MS = 500

/** A folder of pictures. It counts what axe-core finds in each page's first size. */
export class Album {
  findings = 0
  constructor(private readonly folder: string, readonly sizes: Size[]) { mkdirSync(folder, { recursive: true }) }

  async shoot(page: Page, name: string, sizes = this.sizes): Promise<void> {
    for (const size of sizes) {
      await page.setViewportSize(size)
      for (const colorScheme of ['dark', 'light'] as const) {
        await page.emulateMedia({ colorScheme })
        await page.waitForTimeout(SETTLE_MS)
        // Without a graphics card, the map takes several slow frames to change its colours.
        for (let i = 0; i < 6; i++) await page.evaluate('new Promise(requestAnimationFrame)')
        await page.screenshot({ path: `${this.folder}/${size.width}-${colorScheme}-${name}.jpg`, timeout: 120000 })
        if (size === sizes[0]) this.findings += await seriousFindings(page, `${colorScheme}-${name}`)
      }
    }
    await page.setViewportSize(sizes[0])
  }
  /** Takes the pictures only in the page's present size. */
  shootAsItIs(page: Page, name: string): Promise<void> { return this.shoot(page, name, [page.viewportSize()!]) }

  async readmePicture({ desk, phone, browser }: Night): Promise<void> {
    await desk.setViewportSize({ width: 1536, height: 864 })
    // The warning's automatic calls are over when both counts are equal.
    await desk.getByText(/\b(\d\d) 人待叫应.* \1 人无法送达/).waitFor({ timeout: 120000 })
    await desk.locator('.toasts button').first().waitFor({ state: 'detached' })
    await desk.waitForTimeout(SETTLE_MS)
    const image = async (page: Page, style: string) =>
      `<img src="data:image/png;base64,${(await page.screenshot()).toString('base64')}" style="${style}">`
    const images = await image(desk, 'border-radius: 10px')
      + await image(phone.page, 'border: 12px solid #111; border-radius: 32px')
    const sheet = await browser.newPage({ viewport: { width: 2000, height: 912 } })
    const bodyStyle = 'display: flex; gap: 32px; align-items: center; margin: 24px; background: #dde4ee'
    await sheet.setContent(`<body style="${bodyStyle}">${images}`)
    await sheet.screenshot({ path: `${this.folder}/picture.jpg`, quality: 85 })
    await sheet.close()
    await desk.setViewportSize(this.sizes[0])
  }
}
