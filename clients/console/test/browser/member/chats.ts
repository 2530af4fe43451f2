import type { Burst, Group, NoticeInfo, Recipient, RollCall, SiteInfo } from '../../../src/wire/types.ts'
import type { Checks } from '../day/checks.ts'
import { expect, until } from '../day/checks.ts'
import { RESCUE, SHELTER } from '../rescue/site.ts'
import type { Scene } from './scene.ts'
import { DUTY_ROOM, POSITION } from './scene.ts'

/** Conversations. */
export async function chats(c: Checks, s: Scene): Promise<void> {
  const { phone, site, teams: [[mate]] } = s.night
  await c.check('a private answer goes to the desk or the person who asked, and to nobody else', async () => {
    await site.dispatcher('POST', '/messages', { to: [s.unit], text: '你那里水位多少？' })
    await mate.call('POST', '/messages', { to: [s.unit], text: '绳子在你车上吗？' })
    for (const [chat, question, answer, to] of [
      [DUTY_ROOM, '水位多少', '3.2 米，还在上涨', POSITION], [mate.unit, '绳子', '在后备箱', mate.unit],
    ] as const) {
      await phone.chat(chat)
      await phone.says('thread', question)
      const sent = await s.write(answer)
      expect(sent.to.join() === String(to), sent.to)
      await phone.says(`message-${sent.id}`, answer)
      expect(await phone.id('ptt').count() === 0, "the group's talk key below a private conversation")
      await s.shot(chat === DUTY_ROOM ? 'duty-room' : 'private')
    }
  })
  await c.check('the key below a private message that fills the screen records for its sender', async () => {
    await site.dispatcher('POST', '/messages', { to: [s.unit], text: '老人病情如何？', sign: true })
    await phone.says('urgent-keys', /按住录音.*值班室/s)
    await phone.id('confirm').tap()
  })
  await c.check('a private call for help also reaches the duty room', async () => {
    const sent = await s.write('有人被困')
    expect(!!sent.plea && sent.to.includes(POSITION), sent)
  })
  await c.check("a group's history has its texts, photos and speech, and the key talks there", async () => {
    await mate.call('POST', '/messages', { to: [SHELTER], text: '中心小学安置点已开放，可以送人过来。' })
    await phone.chat(SHELTER)
    await phone.id('attach').tap()
    await s.shot('attach')
    await phone.id('album').setInputFiles('picture.jpg')
    await until(() => phone.page.locator('article img').evaluate((i: HTMLImageElement) => i.naturalWidth > 0))
    await phone.talk(1500, () => s.hears(s.night.desk))
    await phone.page.locator('.entry:last-child [data-testid=speech]').waitFor()
    const [audio] = await Promise.all([phone.page.waitForResponse(/\/audio/), phone.id('speech').last().tap()])
    expect(audio.ok(), audio.status())
    await phone.id('earlier').tap()
    await phone.id('earlier').waitFor({ state: 'detached' })
    const history = await phone.id('thread').innerText()
    expect(history.split('安置点已开放').length === 2 && !history.includes('后备箱'), history)
    await s.shot('group')
    await mate.call('POST', '/messages', { to: [RESCUE], text: '已到村口，溪水漫过便桥。' })
    await phone.page.goBack()
    await phone.says(`chat-${RESCUE}`, '溪水漫过便桥')
    await phone.says('ptt', '对 抢险一队')
    await s.shot('chats')
  })
}

/** The talk key under an order and in a temporary group, and a second tab. */
export async function keys(c: Checks, s: Scene): Promise<void> {
  const { phone, site } = s.night
  await c.check('the page names its site, and has the emergency key on every screen', async () => {
    await phone.tab('report')
    await phone.says('title', (await site.dispatcher<SiteInfo>('GET', '/site')).name)
    await s.shot('report')
    await phone.tab('film')
    await s.shot('camera')
    await phone.tab('talk')
    await phone.id('group').tap()
    await s.shot('groups')
    await phone.id(`group-${RESCUE}`).tap()
  })
  await c.check('an order names its giver, has the key of its own group, and lets a call through', async () => {
    const order = await site.dispatcher<RollCall>('POST', '/orders', { group: SHELTER, text: '全体立即撤到中心小学' })
    await phone.says('urgent', /撤离令.*值班员.*对 转移安置组/s)
    await site.dispatcher('POST', '/calls', { to: s.unit })
    await phone.id('line-answer').waitFor()
    await s.shot('order')
    await phone.id('line-hang').tap()
    await phone.id('confirm').tap()
    await s.find<RollCall>('/roll-calls', (r) => r.id === order.id
      && r.called.some((e) => e.unit === s.unit && e.state === 'answered'))
    await site.dispatcher('POST', `/roll-calls/${order.id}/stop`, {})
  })
  await c.check('the key under an order talks in its group, which confirms the order and its call list', async () => {
    const order = await site.dispatcher<RollCall>('POST', '/orders', { group: SHELTER, text: '改到后山集合' })
    await phone.says('urgent', '改到后山集合')
    const isReceipt = (x: Recipient) => x.unit === s.unit && x.delivered
    const notice = await site.dispatcher<NoticeInfo>('POST', `/orders/${order.id}/call-list`, {})
    await s.find<Recipient>(`/notices/${notice.id}/recipients`, isReceipt)
    expect(!await phone.id('urgent').locator('.kind span').count(), 'a second question behind the order')
    await s.find<Burst>(`/bursts?group=${SHELTER}`, (b) => !b.talker && b.start >= order.start) // its signal is over
    await phone.id('urgent').getByTestId('ptt').hover()
    await phone.page.mouse.down()
    await phone.key('granted')
    await phone.page.waitForTimeout(500)
    await phone.page.mouse.up()
    await phone.id('confirm').waitFor({ state: 'detached' })
    await s.find<Burst>(`/bursts?group=${SHELTER}`, (b) => b.talker === s.unit && b.start > order.start)
    await s.find<Recipient>(`/notices/${notice.id}/recipients`, (x) => x.unit === s.unit && x.confirmed)
    await site.dispatcher('POST', `/roll-calls/${order.id}/stop`, {})
    await site.dispatcher('POST', `/notices/${notice.id}/stop`, {})
  })
  await c.check('a temporary group is announced, listened to and listed at once', async () => {
    const { number } = await site.dispatcher<Group>('POST', '/groups/temporary', {
      name: '堵口', units: [s.unit], minutes: 30,
    })
    await phone.says('regrouped', '您已加入 堵口')
    await phone.says('group', /\+.*堵口/)
    await phone.id('regrouped').tap()
    await phone.chat(number)
    await phone.talk(1000)
    await s.find<Burst>(`/bursts?group=${number}`, (b) => b.talker === s.unit)
    await phone.tab('talk')
  })
  await c.check('a second tab takes over, and the first goes on when that is closed', async () => {
    const first = phone.page
    await phone.open(site.teamLink)
    await phone.ready()
    await first.getByTestId('elsewhere').waitFor()
    await first.locator('[data-testid=media-state][data-connected=false]').waitFor()
    await phone.talk(0, () => phone.says('ptt', '1 人能听到')) // the desk, and not the first tab
    await phone.page.goto('about:blank')
    await phone.page.close()
    phone.page = first
    await phone.talk(0)
  })
}
