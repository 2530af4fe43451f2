import type { Checks } from '../day/checks.ts'
import type { Phone } from './phone.ts'

/** Operates the fake headset and Bluetooth button. `lose` disconnects the button. */
interface Devices { headset(): void; button(value: number): void; lose(): void }
declare const devices: Devices

/** The script that installs the fakes. It is a string, so that it reaches the page untransformed. */
const fakes = `{
  const actions = {}, key = new EventTarget(), device = new EventTarget()
  navigator.mediaSession.setActionHandler = (name, f) => { actions[name] = f }
  key.startNotifications = async () => key
  const service = { getCharacteristic: async () => key }
  Object.assign(device, { name: 'PTT-Z', gatt: { connect: async () => ({ getPrimaryService: async () => service }), disconnect() {} } })
  Object.defineProperty(navigator, 'bluetooth', { value: { requestDevice: async () => device } })
  window.devices = {
    headset: () => actions.pause(),
    button: (value) => { key.value = new DataView(Uint8Array.of(value).buffer); key.dispatchEvent(new Event('characteristicvaluechanged')) },
    lose: () => device.dispatchEvent(new Event('gattserverdisconnected')),
  }
}`

/** The talk keys besides the one on the screen. */
export async function keys(c: Checks, phone: Phone): Promise<void> {
  const { page } = phone
  const expectKeyWorks = async (down: () => Promise<void>, up: () => Promise<void>) => {
    await phone.ready()
    await down()
    await phone.key('granted')
    await up()
    await phone.key('idle')
  }
  await page.evaluate(fakes)
  await phone.tab('more')
  await c.check('the space bar talks, and so does a key that the page has learnt', async () => {
    await expectKeyWorks(() => page.keyboard.down('Space'), () => page.keyboard.up('Space'))
    await phone.id('learn').tap()
    await page.keyboard.press('F9')
    await expectKeyWorks(() => page.keyboard.down('F9'), () => page.keyboard.up('F9'))
  })
  await c.check("a headset's button begins and ends talking", async () => {
    await phone.id('headset').tap()
    await expectKeyWorks(() => page.evaluate(() => devices.headset()), () => page.evaluate(() => devices.headset()))
    await phone.id('headset').tap()
  })
  await c.check('a Bluetooth button talks, and lets go when it is lost', async () => {
    await phone.id('button').tap()
    await phone.says('button', 'PTT-Z 已连接')
    await phone.tab('talk')
    await expectKeyWorks(() => page.evaluate(() => devices.button(1)), () => page.evaluate(() => devices.button(0)))
    await expectKeyWorks(() => page.evaluate(() => devices.button(1)), () => page.evaluate(() => devices.lose()))
  })
}
