import { expect, it } from 'vitest'
import { byNeed } from '../../src/messages/outside'
import type { Message } from '../../src/wire/types'

it('puts a call for help before routine answers with alarming words', () => {
  const texts = ['山洪危险区已转移8人', '无人员被困受伤', '水进屋了，老人出不来']
  expect(texts.map((text, at) => ({ text, at }) as Message).sort(byNeed).map((m) => m.at)).toEqual([2, 0, 1])
})
