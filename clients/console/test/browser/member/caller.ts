import type { Alert, Message, NamedMatter } from '../../../src/wire/types.ts'
import type { Checks } from '../day/checks.ts'
import { expect, until } from '../day/checks.ts'
import type { Scene } from './scene.ts'

/** What somebody who has called for help sees, and can still say. */
export async function caller(c: Checks, s: Scene): Promise<void> {
  const { phone, site } = s.night
  const press = () => phone.hold('emergency', () => phone.id('undo').waitFor())
  const openAlert = () => s.find<Alert>('/alerts?open=1', (a) => a.unit === s.unit)
  const matterOf = (a: Alert) => site.dispatcher<NamedMatter>('GET', `/matters/${a.id}`)
  async function end(a: Alert, result: string): Promise<void> {
    await site.dispatcher('POST', `/matters/${a.id}/end`, { news: (await matterOf(a)).news, result })
    await phone.says('sos-result', result)
  }
  await phone.tab('talk')
  await c.check('the SOS screen takes words, and names the dispatcher, their words and the result', async () => {
    await press()
    const alert = await openAlert()
    await phone.id('sos-text').fill('两人在屋顶，一人腿断了')
    await phone.id('sos-send').tap()
    await phone.says('sos-own', '已发出：两人在屋顶')
    const words = await s.find<Message>('/messages', (m) => m.text.startsWith('两人在屋顶'))
    expect((await matterOf(alert)).parts.some((p) => p.id === words.id), 'the words are not in the matter')
    await s.shot('sos-waiting')
    const { names, taken_by } = await site.dispatcher<NamedMatter>('POST', `/matters/${alert.id}/take`, {})
    await phone.says('sos-state', `${names[taken_by!]} 已接手`)
    await site.dispatcher('POST', '/messages', { to: [s.unit], text: '冲锋舟十分钟到，留在屋顶别动' })
    await phone.says('sos-told', '冲锋舟十分钟到')
    await s.shot('sos-taken')
    await phone.id('safe').tap()
    await phone.says('sos-safety', '值班室已收到')
    const { safe, state } = await matterOf(alert)
    expect(!!safe && state === 'taken', state)
    await s.shot('sos-safe')
    await end(alert, '两人已送到安置点')
    await s.shot('sos-ended')
    await phone.id('sos-close').tap()
  })
  await c.check('without the server an SOS can be deleted, and "I am safe" follows the next one', async () => {
    const before = (await site.list<Alert>('/alerts')).length
    await site.node.kill()
    await phone.says('ptt', '按住录音')
    await press()
    await s.shot('sos-unsent')
    await phone.id('undo').tap()
    await phone.id('undo').waitFor({ state: 'detached' })
    await press()
    await phone.id('safe').tap()
    await phone.says('sos-safety', '还没发出')
    await s.shot('sos-safe-unsent')
    await phone.page.reload()
    await site.node.serve()
    await phone.says('sos-safety', '值班室已收到')
    const alert = await openAlert()
    await until(async () => !!(await matterOf(alert)).safe)
    expect((await site.list<Alert>('/alerts')).length === before + 1 && (alert.presses ?? 1) === 1, alert)
    await phone.id('outbox').waitFor({ state: 'hidden' })
    await end(alert, '本人已安全')
    await phone.id('sos-close').tap()
  })
  await c.check('a need for support is taken by somebody, and dealt with only at the end of its matter', async () => {
    await phone.id('status-needs_support').tap()
    await phone.page.locator('[data-testid=status-needs_support][aria-checked=true]').waitFor()
    const plea = await s.find<Message>('/messages?limit=1', (m) => m.text.startsWith('请求支援'))
    const { names, taken_by, news } = await site.dispatcher<NamedMatter>('POST', `/matters/${plea.id}/take`, {})
    await phone.says('support-state', `${names[taken_by!]} 已接手`)
    await s.shot('support-taken')
    await site.dispatcher('POST', `/matters/${plea.id}/end`, { news, result: '二队已到' })
    await phone.says('support-state', '已处置：二队已到')
    await phone.id('status-standby').tap()
  })
}
