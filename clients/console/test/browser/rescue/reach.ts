import { createECDH, randomBytes } from 'node:crypto'
import type { Checks } from '../day/checks.ts'
import { expect, until } from '../day/checks.ts'
import type { Phone } from './phone.ts'
import type { Site } from './site.ts'
import { RESCUE } from './site.ts'

/** Gives the page a subscription at the site's push service. The browser's own would need the internet. */
async function subscribeAt(host: string, phone: Phone): Promise<void> {
  const keys = { p256dh: createECDH('prime256v1').generateKeys('base64url'), auth: randomBytes(16).toString('base64url') }
  await phone.page.evaluate(`PushManager.prototype.subscribe = async () => ({ toJSON: () => (${JSON.stringify({ endpoint: `https://${host}/1`, keys })}) })
    PushManager.prototype.getSubscription = async () => null; true`)
}

/** Checks that push messages and a telephone call reach a user whose screen is off. */
export async function reach(c: Checks, site: Site, phone: Phone): Promise<void> {
  await c.check('the page warns of a dark screen, and takes the number that rings instead', async () => {
    await phone.id('warning').tap()
    for (const number of ['1380013', '138 0013 8000']) {
      await phone.id('mobile').fill(number)
      await phone.id('mobile-save').tap()
      await phone.says('screen-off', number.length < 11 ? '请填写 11 位' : '会拨打 13800138000')
    }
  })
  await c.check('a push message becomes a notification', async () => {
    await subscribeAt(site.pushHost, phone)
    await phone.id('notices').tap()
    await phone.page.locator('[data-testid=notices][data-state=push]:checked').waitFor()
    const devTools = await phone.context.newCDPSession(phone.page)
    const registered = new Promise<string>((done) => {
      devTools.on('ServiceWorker.workerRegistrationUpdated', (e) => { if (e.registrations.length) done(e.registrations[0].registrationId) })
    })
    await devTools.send('ServiceWorker.enable')
    const data = JSON.stringify({ id: 'a', kind: 'order', text: '撤离', from: '值班员' })
    await devTools.send('ServiceWorker.deliverPushMessage', { origin: site.node.url, registrationId: await registered, data })
    const shown = () => phone.page.evaluate(async () => (await (await navigator.serviceWorker.ready).getNotifications()).map((n) => n.title + n.body).join())
    await until(async () => (await shown()).endsWith('值班员撤离'), shown)
  })
  await c.check('an order for a closed page goes to the push service, and rings the telephone', async () => {
    await phone.page.close()
    const order = await site.dispatcher<{ id: string }>('POST', '/orders', { group: RESCUE, text: '全部撤回' })
    await until(() => site.pushed > 0 && site.dialled.includes('13800138000'), () => JSON.stringify([site.pushed, site.dialled]))
    await site.dispatcher('POST', `/roll-calls/${order.id}/stop`, {})
  })
  if (phone.page.isClosed()) await phone.open()
}

/** Whether the phone still has its cached part of the site's record. */
const hasCachedFeed = (phone: Phone): Promise<boolean> => phone.page.evaluate(() => new Promise<boolean>((done) => {
  const db = indexedDB.open('guantong.pocket')
  db.onsuccess = () => {
    const feed = db.result.transaction('notes').objectStore('notes').get('feed')
    feed.onsuccess = () => done(!!feed.result)
  }
}))

/** The end of an enrolment. */
export async function revoke(c: Checks, site: Site, lost: Phone, leader: Phone): Promise<void> {
  await c.check('a revoked phone says so, and forgets what it knew', async () => {
    await lost.ready()
    expect(await hasCachedFeed(lost), 'nothing was kept')
    await site.dispatcher('DELETE', `/phones/${(await lost.enrolment()).id}`)
    await lost.says('enrol-fault', '已被停用')
    await until(async () => !await hasCachedFeed(lost))
  })
  await c.check('it enrols again with a link', async () => {
    await leader.id('confirm').tap()
    await leader.tab('talk')
    await lost.page.evaluate((link) => { location.href = link }, site.teamLink)
    await lost.id('enrol-name').fill('赵磊')
    await lost.id('enrol-go').tap()
    for (const order of ['全部撤回', '立即向东撤离']) { // earlier checks gave the group these orders
      await lost.says('urgent', order)
      await lost.id('confirm').tap()
    }
    await lost.id('urgent').waitFor({ state: 'detached' }) // the overlay has a talk key of its own
    await lost.talk(0, () => leader.says('talker', '赵磊'))
  })
  await c.check('a phone that its user gives up is revoked at the site', async () => {
    const { id } = await lost.enrolment()
    await lost.tab('more')
    await lost.id('leave').tap()
    await lost.id('leave-sure').tap()
    await until(async () => (await site.list<{ id: string; revoked?: number }>('/phones')).some((p) => p.id === id && p.revoked))
  })
}
