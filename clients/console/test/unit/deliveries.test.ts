import { createPinia, setActivePinia } from 'pinia'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { useDeliveries } from '../../src/delivery/store'
import { inWords } from '../../src/delivery/summary'
import { useRecord } from '../../src/record/store'

beforeEach(() => { setActivePinia(createPinia()); vi.useFakeTimers() })
afterEach(() => { vi.useRealTimers(); vi.unstubAllGlobals() })

it('asks in one request for what is in view, and again only for what is not done', async () => {
  const requests: string[] = []
  vi.stubGlobal('fetch', (url: string) => {
    const ids = url.split('=')[1]
    requests.push(ids)
    return Promise.resolve(new Response(JSON.stringify({ items: ids.split(',').map((id) => ({ id, done: id === 'done' })) })))
  })
  useRecord().loaded = true
  const deliveries = useDeliveries()
  const unfollow = ['done', 'open', 'scrolled'].map(deliveries.follow)
  unfollow.pop()!() // the last one scrolls out of view
  await vi.advanceTimersByTimeAsync(6000)
  expect(requests).toEqual(['done,open', 'open'])
  unfollow.forEach((stop) => stop())
  await vi.advanceTimersByTimeAsync(60000)
  expect(requests).toHaveLength(2)
})

it('names a site by its number if its name is unknown, and gives a person with the number to call', () => {
  expect(inWords({ site: 8, name: '', reason: 'not_enrolled', advice: 'call_site', people: 12 }).name).toBe('站点 8（12 人）')
  expect(inWords({ unit: 10005, name: '张三', reason: 'only_mobile', advice: 'call', telephone: '13900000005' }))
    .toEqual({ key: 10005, name: '张三', reason: '只有手机号，收不到消息', advice: '请打电话通知 13900000005' })
})

it('doesn’t claim that another site’s person is offline now', () => {
  expect(inWords({ unit: 20005, name: '张三', reason: 'offline', advice: 'call_site' }).reason).toBe('消息到站时不在线，至今没有回执')
})
