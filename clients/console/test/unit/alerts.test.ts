import { createPinia, setActivePinia } from 'pinia'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { nextTick } from 'vue'
import { useMatterRows } from '../../src/matter/matters'
import { useAlerts } from '../../src/alerts/store'
import { askedSites, personAndSite } from '../../src/alerts/way'
import EmergencyButton from '../../src/floor/EmergencyButton.vue'
import { useFloor } from '../../src/floor/store'
import { i18n } from '../../src/i18n'
import { useCard } from '../../src/card/store'
import { useMessages } from '../../src/messages/store'
import { useRecord } from '../../src/record/store'
import { useLink } from '../../src/session/link'
import { useSession } from '../../src/session/store'
import { useSites } from '../../src/sites/store'
import { useStatus } from '../../src/status/store'
import { sendHeld } from '../../src/ui/undo'
import type { Alert, Group, Me, Position, SiteInfo, TalkState } from '../../src/wire/types'
import { at, show, showQueue } from './page'

describe('an alert passed to other sites', () => {
  it('names each site once, and says who has answered', () => {
    const calls = [{ from: 7, to: 2, at: 10 }, { from: 7, to: 1, at: 25, had: true }, { from: 8, to: 2, at: 30, had: true }]
    expect(askedSites({ calls } as Alert)).toEqual([{ site: 2, at: 10, had: true }, { site: 1, at: 25, had: true }])
    expect(askedSites({} as Alert)).toEqual([])
  })
  it('can be taken by a person at another site', () => {
    expect(personAndSite('wang@1')).toEqual({ person: 'wang', site: 1 })
    expect(personAndSite('wang')).toEqual({ person: 'wang' })
    expect(personAndSite(undefined)).toEqual({ person: '' })
  })
})

describe('an alert at the desk', () => {
  const raised = { id: 'a', unit: 10002, state: 'raised', raised: 1, stage: 1 } as Alert
  const requests: string[] = []
  let refusal = ''
  let hide: () => void
  beforeEach(() => {
    setActivePinia(createPinia())
    requests.length = 0
    refusal = ''
    vi.stubGlobal('fetch', (url: string) => {
      requests.push(String(url).replace('/api/v1', ''))
      if (url.includes('/contacts/')) return new Promise(() => undefined) // {} would be no contact
      return Promise.resolve(refusal ? new Response(JSON.stringify({ error: { fault: 'cut_off', reason: refusal } }), { status: 503 }) : new Response('{}'))
    })
    useSession().me = { user: { name: 'li' }, unit: { number: 10001, name: '李' }, rights: ['talk_anywhere'] } as unknown as Me
    useRecord().alerts.set('a', raised)
    hide = showQueue(useMatterRows)
  })
  afterEach(() => { hide(); vi.unstubAllGlobals() })

  it('is heard in its group by the desk that takes it, whose talk key stays where it was', async () => {
    useRecord().groups.set(10100, { number: 10100 } as Group)
    await useAlerts().ack({ ...raised, group: 10100 })
    expect(useFloor().use('10100')).toMatchObject({ listen: true, selected: false })
    await useFloor().listen('10100', false)
  })

  it('is heard in its group by the next shift', async () => {
    useRecord().groups.set(10100, { number: 10100 } as Group)
    useRecord().alerts.set('a', { ...raised, group: 10100, state: 'acknowledged' })
    useRecord().loaded = true
    useSession().me = { ...useSession().me!, position: { number: 10901 } as Position }
    await nextTick()
    expect(useFloor().use('10100').listen).toBe(true)
    await useFloor().listen('10100', false)
  })

  it('is still heard when its sender talks in another group, but only by the desk that has taken it', async () => {
    for (const [number, taker, heard] of [[10100, 'wang', false], [10101, 'li', true]] as const) {
      const talk = String(number)
      useRecord().groups.set(number, { number } as Group)
      useRecord().alerts.set('a', { ...raised, state: 'acknowledged', acked_by: taker })
      useFloor().states.set(talk, { talk, talker: raised.unit } as TalkState)
      await nextTick()
      expect(useFloor().use(talk).listen).toBe(heard)
      await useFloor().listen(talk, false)
    }
  })

  it('can be answered by a message if it comes from a phone without a group', async () => {
    useRecord().alerts.set('a', { ...raised, device: 'phone 1' })
    await nextTick()
    at('alert-a-write').click()
    expect([useCard().number, useMessages().cursorTo]).toEqual([10002, 10002])
  })
  it('names the site of a sender who is not ours', async () => {
    useSession().site = { number: 1, name: '松阳县' } as SiteInfo
    useSites().names.set(2, '古市镇')
    useRecord().alerts.set('a', { ...raised, unit: 20100 })
    await nextTick()
    expect(at('alert-a').textContent).toContain('20100 · 古市镇')
  })
  it("offers advice instead of buttons that may not work for another site's alert", async () => {
    useSession().me!.rights.push('exercise')
    useSession().site = { number: 1, name: '松阳县' } as SiteInfo
    useRecord().alerts.set('a', { ...raised, exercise: '防汛' })
    useRecord().alerts.set('b', { ...raised, id: 'b', unit: 20101, exercise: '防汛' })
    await nextTick()
    at('alert-a').click() // the new one has opened by itself
    await nextTick()
    expect([at('alert-a-real').textContent, at('reach-10002').textContent?.trim()]).toEqual(['是真实险情', '呼叫'])
    at('alert-b').click()
    await vi.waitFor(() => expect(at('alert-b').textContent).toContain('请电话联系其所在站点核实'))
    expect(at('alert-b').textContent).toContain('请在组内呼叫或致电其站点')
    expect([at('alert-b-real'), at('reach-20101')]).toEqual([null, null])
  })
  it("says so when its field terminal's link is down", async () => {
    useLink().up = true
    useStatus().presence.set(10002, { unit: 10002, online: true, via: 'terminal', since: 1 })
    useRecord().alerts.set('a', { ...raised, device: 'terminal' })
    await nextTick()
    expect(at('alert-a-unlinked')).toBeNull()
    useStatus().presence.set(10002, { unit: 10002, online: false, via: 'terminal', since: 2 })
    await vi.waitFor(() => expect(at('alert-a-unlinked').textContent).toContain('终端网络不通'))
  })
  it('isn\'t closed by a double click on "take"', async () => {
    at('alert-a-ack').click()
    useRecord().alerts.set('a', { ...raised, state: 'acknowledged' })
    await vi.waitFor(() => at('alert-a-clear').click())
    expect(requests).toEqual(['/alerts/a/ack'])
    await nextTick()
    at('alert-result-2').click()
    await nextTick()
    expect(requests).toEqual(['/alerts/a/ack']) // it can still be undone
    await sendHeld()
    expect(requests).toEqual(['/alerts/a/ack', '/alerts/a/clear'])
  })
  it("is silenced even if the server can't record that, stays red, and sounds again at the next stage", async () => {
    const alerts = useAlerts()
    expect(alerts.sounds).toBe(true)
    refusal = 'no_leader'
    const answer = alerts.ack(raised)
    expect(alerts.sounds).toBe(false)
    await expect(answer).rejects.toThrow('no_leader')
    expect([alerts.sounds, alerts.unacknowledged.length]).toEqual([false, 1])
    useRecord().alerts.set('a', { ...raised, stage: 2 })
    expect(alerts.sounds).toBe(true)
  })
  it("doesn't sound for people who may not take it", () => {
    expect(useAlerts().sounds).toBe(true)
    useSession().me = { ...useSession().me!, rights: [] }
    expect(useAlerts().sounds).toBe(false)
    expect(useAlerts().unacknowledged.length).toBe(1)
  })
  it('disappears when it is taken after the only node that knew it is gone', async () => {
    refusal = 'alert_unknown'
    await expect(useAlerts().ack(raised)).rejects.toThrow('alert_unknown')
    expect(useAlerts().open).toEqual([])
  })
})

it('shows an emergency call as sent only after the server has accepted it', async () => {
  vi.useFakeTimers()
  setActivePinia(createPinia())
  let answer = (_: Response) => undefined as void
  vi.stubGlobal('fetch', () => new Promise<Response>((done) => { answer = done }))
  const hide = show(EmergencyButton)
  const button = at('emergency')
  const expectLabel = async (word: string) => { await nextTick(); expect(button.textContent).toContain(i18n.global.t(`emergency.${word}`)) }
  button.dispatchEvent(new KeyboardEvent('keydown', { code: 'Enter' }))
  await vi.advanceTimersByTimeAsync(1000)
  await expectLabel('keep')
  await vi.advanceTimersByTimeAsync(4000)
  await expectLabel('sending')
  answer(new Response('{}'))
  await vi.advanceTimersByTimeAsync(50)
  await expectLabel('sent')
  button.dispatchEvent(new KeyboardEvent('keyup', { code: 'Enter' }))
  await expectLabel('hold')
  hide()
  vi.useRealTimers()
  vi.unstubAllGlobals()
})
