import { SAME_MS } from '../../../src/phone/alarm.ts'
import type { Message, PersonStatus } from '../../../src/wire/types.ts'
import type { Checks } from '../day/checks.ts'
import { expect } from '../day/checks.ts'
import { RESCUE } from '../rescue/site.ts'
import { newID } from '../typhoon/county.ts'
import { TRAPPED_AT } from '../typhoon/night.ts'
import type { Scene } from './scene.ts'

/** The map, and what works while the server is away. */
export async function offline(c: Checks, s: Scene): Promise<void> {
  const { phone, desk, site, teams: [[mate]] } = s.night
  await desk.close()
  async function showsMap(): Promise<void> {
    await phone.tab('team')
    await phone.page.locator('[data-testid=team-map] [data-drawn-by=plain]').waitFor()
    await phone.page.locator('[data-testid=team-map] [title=中心小学安置点]').waitFor()
    await phone.page.locator('[data-testid^=mark-u]').first().waitFor()
    await phone.says(`mate-${mate.unit}`, /\d k?m/)
  }
  await c.check("the team stands on the site's map with its drawings, which is loaded only now", async () => {
    const loaded = await phone.page.evaluate(() => performance.getEntriesByType('resource').map((e) => e.name))
    expect(!loaded.some((name) => /map/i.test(name)), loaded)
    const school = { lat: TRAPPED_AT.lat - 0.05, lon: TRAPPED_AT.lon + 0.04 }
    for (const drawing of [
      { kind: 'point', symbol: 'shelter', text: '中心小学安置点', points: [school] },
      { kind: 'arrow', colour: 'green', points: [TRAPPED_AT, school] },
    ]) await site.dispatcher('PUT', `/annotations/${newID()}`, drawing)
    await showsMap()
    await s.shot('map')
    await phone.id('map-save').tap()
    await phone.says('map-news', '已保存')
  })
  await site.node.kill()
  await c.check('without the server the page opens with its map', async () => {
    await (await phone.context.newCDPSession(phone.page)).send('Network.clearBrowserCache')
    await phone.page.reload()
    await showsMap()
    await s.shot('offline-map')
  })
  await c.check('a call to the duty room then offers telephone numbers', async () => {
    await phone.tab('talk')
    await phone.id('call-duty').tap()
    await phone.says('line', /没有网络.*119/s)
    await s.shot('offline-call')
    await phone.id('line-close').tap()
  })
  await c.check('the talk key records, and speech and status go when the server is back', async () => {
    await phone.says('ptt', /按住录音.*抢险一队/s)
    await phone.hold('ptt', async () => { await phone.says('ptt', '正在录音'); await phone.page.waitForTimeout(1500) })
    await phone.id('status-en_route').tap()
    await phone.says('outbox', '2 条待发送')
    await phone.says('status-en_route', '待发送')
    await s.shot('offline-talk')
    await site.node.serve()
    await s.find<Message>(`/messages?to=${RESCUE}`, (m) => m.attachments?.[0].type.startsWith('audio/'))
    await s.find<PersonStatus>('/person-statuses', (x) => x.unit === s.unit && x.activity === 'en_route')
  })
  await c.check('the emergency key works from a private conversation, which then has the live key', async () => {
    await phone.chat(mate.unit)
    await phone.hold('emergency', () => phone.says('sos', '求救已发出'))
    await phone.says('copied-to', '值班室')
    await phone.says('ptt', '抢险一队')
    await phone.tab('talk')
    await s.shot('sos')
  })
  await c.check('a reload without the server keeps the emergency call, and the words being recorded', async () => {
    await site.node.kill()
    await phone.says('ptt', '按住录音')
    await phone.page.waitForTimeout(SAME_MS) // from now on a press is another alert
    await phone.hold('emergency', async () => {
      await phone.says('ptt', '正在录音')
      await phone.page.waitForTimeout(3000)
      await phone.page.reload()
    })
    await phone.id('safe').waitFor()
    await s.shot('offline-sos')
    await site.node.serve()
    await s.find<Message>('/messages', (m) => m.duty_room && m.text.includes('录音被打断') && m.attachments?.length)
  })
}
