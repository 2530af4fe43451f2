import { createPinia, setActivePinia } from 'pinia'
import { expect, it } from 'vitest'
import FaultCause from '../../src/gateways/FaultCause.vue'
import { explainWhy, faultName } from '../../src/gateways/why'
import { at, show } from './page'

it.each([
  ['tls: failed to verify certificate: x509: certificate has expired', '证书'],
  ['dial tcp: lookup sms.example: no such host', '域名'],
  ['listen udp :5004: bind: address already in use', '端口'],
  ['dial tcp 192.0.2.1:4001: connect: no route to host', '网络不通'],
  ['EOF', '连接中途断开'],
  ['the port of 北斗 speaks something new', '报错'],
])('says in Chinese what kind of failure "%s" is, and folds the message', (message, kind) => {
  setActivePinia(createPinia())
  const hide = show(FaultCause, { message })
  const [sentence, detail] = [at('fault-cause').querySelector('span')!, at('fault-cause').querySelector('details')!]
  expect(sentence.textContent).toContain(kind)
  expect(sentence.textContent).not.toMatch(/[a-z]/i)
  expect(detail.textContent).toContain(message)
  expect(detail.open).toBe(false)
  hide()
})

it.each(['-110 dBm', '天线 antenna 未接'])('leaves "%s" as it is', (message) => {
  expect(explainWhy(message)).toEqual({ text: message })
})

it('has a Chinese name for a fault of a newer server', () => {
  expect(['no_card', 'something_new'].map(faultName)).toEqual(['无卡', '故障'])
})
