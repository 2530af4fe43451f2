import type { RollCall, Summary, Unit } from '../../../src/wire/types.ts'
import type { Checks } from '../day/checks.ts'
import { expect, until } from '../day/checks.ts'
import { visit } from '../launch.ts'
import { Phone, handheld } from '../rescue/phone.ts'
import { SHELTER } from '../rescue/site.ts'
import type { Night } from './night.ts'

/** The last village's group, and two of its people. */
const [VILLAGE, INVITED, DOUBLED] = [10028, 12700, 12701]
const CHAT_APPS = ['MicroMessenger/8.0', 'AliApp(DingTalk/7.5)', 'QQ/9.0', 'AlipayClient/10.5', 'Lark/7.20']

/** Whose phone it is: personal codes, chat apps, strangers and doubles. */
export async function identity(c: Checks, { site, browser, desk }: Night): Promise<void> {
  const id = (name: string) => desk.getByTestId(name)
  const bookSize = async () => (await site.list<Unit>('/units')).filter((u) => !u.revoked).length
  async function scan(link: string, use: (p: Phone) => Promise<void>, userAgent?: string): Promise<void> {
    const context = await browser.newContext({ ...handheld, userAgent, permissions: ['microphone'] })
    const phone = new Phone(context, `${site.node.url}/m#${link.split('#').at(-1)}`)
    try { await phone.open(); await use(phone) } finally { await context.close() }
  }
  const { code } = await site.dispatcher<{ code: string }>('POST', '/phones/invitations', { groups: [VILLAGE, SHELTER] })
  const before = await bookSize()

  await c.check('a chat app keeps the code, and leads into the browser', async () => {
    for (const app of CHAT_APPS) {
      await scan(code, async (p) => {
        await p.id('leave-app').waitFor()
        expect(p.page.url().endsWith(code), p.page.url())
      }, `Mozilla/5.0 (Linux; Android 13) Chrome/120.0 Mobile Safari/537.36 ${app}`)
    }
  })
  await c.check('an organisation gets personal codes, and one tap enrols the person', async () => {
    await visit(desk, 'people')
    await id('org-滨海镇/南湾村').click()
    await id('invite-open').click()
    await id('invite-create').click()
    await Promise.all([desk.waitForEvent('download'), id(`code-${INVITED}`).getByTestId('invite-picture').click()])
    await desk.context().grantPermissions(['clipboard-read', 'clipboard-write'])
    await id(`code-${INVITED}`).getByTestId('invite-copy').click()
    await desk.getByText('已复制').first().waitFor()
    await scan(await desk.evaluate(() => navigator.clipboard.readText()), async (p) => {
      await p.says('enrol-person', '您是 网格员801 吗')
      await p.says('enrol-kept', '180 天')
      await p.id('enrol-go-hidden').tap()
      await p.ready()
      expect((await p.enrolment()).unit === INVITED && await bookSize() === before, 'a second person')
      expect(await p.page.evaluate(() => localStorage.getItem('guantong.place')) === 'off', 'locations are sent')
      await desk.keyboard.press('Escape')
      await desk.locator('td').getByTestId(`name-${INVITED}`).click()
      const devices = await id('card-devices').filter({ hasText: '手机' }).innerText()
      expect(!devices.includes('调度台'), devices)

      // Another code ends this enrolment only if it works.
      await p.page.goto(`${site.node.url}/m#${'0'.repeat(26)}`)
      await p.id('invited').tap()
      await p.says('enrol-fault', '邀请无效')
      await p.id('enrol-back').tap()
      await p.ready()
      await p.page.goto(site.leaderLink)
      for (const key of ['invited', 'enrol-go']) await p.id(key).tap()
      await p.says('group', /抢险一队/)
      await p.page.getByText('转移安置组').first().waitFor()
      await p.ready()
    })
    await desk.keyboard.press('Escape')
  })
  await c.check('a double who has confirmed an order is merged by a dispatcher', () => scan(code, async (p) => {
    await p.says('enrol-team', '南湾村防汛')
    await p.id('enrol-name').fill('网格员802')
    await p.id('enrol-mobile').fill(`139000${DOUBLED}`)
    await p.id('enrol-go').tap()
    await p.id('enrol-claim').tap()
    await p.ready()
    await p.says('group', '南湾村防汛')
    const order = await site.dispatcher<RollCall>('POST', '/orders', { group: VILLAGE, text: '立即转移' })
    await p.id('confirm').tap()
    for (const button of ['queue-unfold', 'vet-open', 'vet-same', 'ask-yes', 'queue-fold']) await id(button).click()
    await until(async () => (await p.enrolment()).unit === DOUBLED)
    const listed = async () => (await site.list<RollCall>('/roll-calls')).find((r) => r.id === order.id)!.called
    await until(async () => (await listed()).some((e) => e.unit === DOUBLED && e.state === 'answered'))
    await site.dispatcher('POST', `/roll-calls/${order.id}/stop`, {})
    expect(await bookSize() === before, 'a second person')
  }))
  await c.check('a stranger is marked, sees no past, and is revoked with the code', () => scan(code, async (p) => {
    const write = (text: string, more = {}) =>
      site.dispatcher<{ id: string }>('POST', '/messages', { to: [SHELTER], text, ...more })
    await write('登记以前的消息')
    const team = await site.dispatcher<{ code: string }>('POST', '/phones/invitations', { groups: [SHELTER] })
    await p.page.goto(`${site.node.url}/m#${team.code}`)
    await p.says('enrol-team', '转移安置组')
    await p.id('enrol-name').fill('值班员')
    await p.id('enrol-go').tap()
    await p.says('enrol-fault', '已有人使用')
    await p.id('enrol-name').fill('路人')
    await p.id('enrol-go').tap()
    await p.ready()
    const { id: message } = await write('请签收', { sign: true, precedence: 'flash' })
    const signed = async () => (await site.dispatcher<Summary>('GET', `/deliveries/${message}`)).people.confirmed
    await p.says('urgent', '请签收')
    await p.id('confirm').tap()
    await until(async () => await signed() === 1)
    await p.chat(SHELTER)
    await p.says('thread', '请签收')
    expect(!(await p.id('thread').innerText()).includes('登记以前'), 'an earlier message')

    await id('invite-open').click()
    await id(`phone-${(await p.enrolment()).id}`).filter({ hasText: '路人（自报）' }).getByTestId('owner-revoke').click()
    await id('ask-yes').click()
    await desk.getByText('同时撤销这个邀请').waitFor()
    await Promise.all([desk.waitForResponse((r) => r.request().method() === 'DELETE'), id('ask-yes').click()])
    await p.says('enrol-fault', '已被停用')
    await p.page.goto(`${site.node.url}/m#${team.code}`)
    await p.says('enrol-fault', '已过期')
    expect(await signed() === 1, 'the signature no longer counts')
    await desk.keyboard.press('Escape')
  }))
}
