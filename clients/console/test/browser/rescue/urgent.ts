import type { Alert, Burst, RollCall } from '../../../src/wire/types.ts'
import type { Checks } from '../day/checks.ts'
import { expect, until } from '../day/checks.ts'
import type { Phone } from './phone.ts'
import type { Site } from './site.ts'
import { RESCUE } from './site.ts'

/** Orders and the emergency key. */
export async function urgent(c: Checks, site: Site, wang: Phone, zhang: Phone, leader: Phone): Promise<void> {
  const gone = (p: Phone) => p.id('urgent').waitFor({ state: 'detached' })
  await c.check('an order fills the screen, and the leader sees who has not confirmed it', async () => {
    await zhang.page.close()
    await site.dispatcher('POST', '/orders', { group: RESCUE, text: '立即向东撤离' })
    for (const p of [wang, leader]) {
      await p.says('urgent', '立即向东撤离')
      await p.id('confirm').tap()
      await gone(p)
    }
    await leader.tab('team')
    await leader.says('unconfirmed', /1 人未确认\s*张伟/)
  })
  await c.check('a phone that was closed shows the order, and confirms it by the talk key', async () => {
    await zhang.open()
    await zhang.says('urgent', '立即向东撤离')
    await zhang.ready()
    await zhang.page.keyboard.down('Space')
    await zhang.key('granted')
    await zhang.page.waitForTimeout(1000)
    await zhang.page.keyboard.up('Space')
    await gone(zhang)
    await until(async () => (await site.list<RollCall>('/roll-calls'))[0].called.every((e) => e.state === 'answered'))
    await leader.id('unconfirmed').waitFor({ state: 'detached' })
  })
  await c.check('an alert by mistake is undone', async () => {
    await wang.hold('emergency', () => wang.id('undo').waitFor())
    await wang.id('undo').tap()
    await until(async () => (await site.list<Alert>('/alerts')).every((a) => a.state === 'cleared'))
    await Promise.all([gone(zhang), wang.id('safe').waitFor({ state: 'detached' })])
  })
  await c.check('an alert tells the others where to go, and "I am safe" ends its emergency call', async () => {
    await wang.hold('emergency', () => zhang.says('urgent', /王芳（自报） 发出紧急求救.*南 1\.0+ km/s))
    for (const p of [zhang, leader]) await p.id('confirm').tap()
    await wang.id('safe').tap()
    await wang.says('sos-safety', '值班室已收到')
    const [bursts, alert] = [() => site.list<Burst>('/bursts?limit=1'), (await site.list<Alert>('/alerts?open=1'))[0]]
    const began = Date.now()
    await wang.talk(1000)
    await until(async () => (await bursts())[0].start >= began)
    expect(!(await bursts())[0].emergency, 'speech is still an emergency call')
    await site.dispatcher('POST', `/alerts/${alert.id}/clear`, { result: '已处理' })
  })
}
