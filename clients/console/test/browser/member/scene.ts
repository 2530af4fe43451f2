import { join } from 'node:path'
import type { Page } from 'playwright-core'
import type { Message } from '../../../src/wire/types.ts'
import { until } from '../day/checks.ts'
import type { Night } from '../typhoon/night.ts'

export const [DUTY_ROOM, POSITION] = [10000, 10910]

/** Lets a test read how much sound a page has got. */
const EAR = `{
  const connections = []
  window.RTCPeerConnection = class extends RTCPeerConnection { constructor(c) { super(c); connections.push(this) } }
  window.soundEnergy = async () => (await Promise.all(connections.map((c) => c.getStats().catch(() => []))))
    .flatMap((all) => [...all.values()]).reduce((n, s) => n + (s.type === 'inbound-rtp' && s.totalAudioEnergy || 0), 0)
}`

/** A phone and a desk. */
export class Scene {
  unit = 0
  readonly faults: string[] = []
  private constructor(readonly night: Night, private folder?: string) {}

  static async begin(night: Night, folder?: string): Promise<Scene> {
    const s = new Scene(night, folder)
    await night.beginShift()
    s.unit = (await night.phone.enrolment()).unit
    for (const page of [night.desk, night.phone.page]) {
      page.context().on('weberror', (e) => s.faults.push(String(e.error().stack)))
      await page.addInitScript(EAR)
      await page.reload()
      await page.locator('[data-testid=media-state][data-connected=true]').waitFor({ state: 'attached' })
    }
    await night.phone.id('warning').tap()
    await s.shot('more')
    await night.phone.tab('talk')
    return s
  }

  /** Waits until a page gets more sound than it has had. */
  async hears(page: Page): Promise<void> {
    const energy = () => page.evaluate<number>('soundEnergy()')
    const before = await energy()
    await until(async () => await energy() > before + 1e-6, () => 'silence')
  }
  /** Waits until a list of the site has a certain item. */
  async find<T>(path: string, wanted: (item: T) => unknown): Promise<T> {
    let list: T[] = []
    await until(async () => (list = await this.night.site.list<T>(path)).some(wanted), () => JSON.stringify(list))
    return list.find(wanted)!
  }
  async write(text: string): Promise<Message> {
    await this.night.phone.id('text').fill(text)
    await this.night.phone.id('send').tap()
    return this.find<Message>('/messages', (m) => m.text === text)
  }

  /** Takes a picture of a desk or a large screen. */
  async shotOf(page: Page, name: string): Promise<void> {
    if (this.folder) await page.screenshot({ path: join(this.folder, `${name}.png`) })
  }
  /** Demands that a finger can reach an emergency key on this screen, and takes its pictures. */
  async shot(name: string, { page } = this.night.phone): Promise<void> {
    await until(() => page.getByTestId('emergency').evaluateAll((keys) => keys.some((key) => {
      const { x, y, width, height } = key.getBoundingClientRect()
      return key.contains(document.elementFromPoint(x + width / 2, y + height / 2))
    })), () => `no emergency key on the screen "${name}"`)
    if (!this.folder) return
    for (const [width, height] of [[390, 844], [360, 640]]) {
      await page.setViewportSize({ width, height })
      for (const [colorScheme, time] of [['dark', 'night'], ['light', 'day']] as const) {
        await page.emulateMedia({ colorScheme })
        await page.waitForTimeout(name.includes('map') ? 700 : 100) // the map is painted by a worker
        await page.screenshot({ path: join(this.folder, `${width}x${height}-${time}-${name}.png`) })
      }
    }
  }
}
