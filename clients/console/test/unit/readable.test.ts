import { expect, it } from 'vitest'
import { readable } from '../../src/messages/readable'

it.each([
  ['【初报】地点100000 事件FIRE 死亡30', '【初报】火灾 死亡30'],
  ['【续报2】地点330324 事件11A01 补充 事件FIRE', '【续报2】洪水 地点330324 补充 事件FIRE'],
  ['【终报】地点100000 事件ZZZZZ', '【终报】事件ZZZZZ'],
  ['地点100000 事件FIRE', '地点100000 事件FIRE'],
  ['【发往 10002 未能送达，转值班室】救命', '【发往 抢险二组 未能送达，转值班室】救命'],
  ['【发往 10777 未能送达，转值班室】救命', '【发往 10777 未能送达，转值班室】救命'],
])('shows %s as %s', (text, want) => {
  expect(readable(text, (n) => (n === 10002 ? '抢险二组' : String(n)))).toBe(want)
})
