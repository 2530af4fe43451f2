import type { Browser } from 'playwright-core'
import type { Checks } from './checks.ts'
import { expect, until } from './checks.ts'
import type { Desk } from './desk.ts'
import { go, login, open, whole } from './desk.ts'
import type { Site } from './founding.ts'

interface Asked { places: number; cameras: { facingMode?: { exact?: string }; deviceId?: { exact?: string } }[] }

/** Runs in the page: counts its requests for the location, and records which cameras it requests. */
function spyOnDevices(): void {
  const asked: Asked = { places: 0, cameras: [] }
  Object.assign(window, { asked })
  const { mediaDevices: devices, geolocation } = navigator
  const [open, list, locate] = [devices.getUserMedia.bind(devices), devices.enumerateDevices.bind(devices), geolocation.getCurrentPosition.bind(geolocation)]
  devices.enumerateDevices = async () => (await list()).filter((d) => d.label !== 'fake_device_1') // this device gives depth maps, not pictures
  devices.getUserMedia = (c) => { if (c?.video) asked.cameras.push(c.video as Asked['cameras'][0]); return open(c) }
  geolocation.getCurrentPosition = (...all) => { asked.places++; locate(...all) }
}

/** The console on a phone held upright: it talks, raises an alert, and films. */
export async function phone(c: Checks, browser: Browser, s: Site, user: string, password: string, desk: Desk, viewer: Desk): Promise<void> {
  const mobile = await open(browser, s.url, {
    viewport: { width: 390, height: 844 }, permissions: undefined, geolocation: { latitude: 28.70123, longitude: 113.58456 },
  })
  await mobile.page.addInitScript(spyOnDevices)
  await mobile.page.reload()
  await login(mobile, user, password)
  const asked = () => mobile.page.evaluate(() => (window as unknown as { asked: Asked }).asked)
  await c.check('after log-in the page asks once whether it may know the place', async () => {
    await until(async () => (await asked()).places === 1, async () => (await asked()).places)
    await mobile.page.context().grantPermissions(['microphone', 'camera', 'geolocation'])
  })
  await go(mobile, 'dispatch')
  await c.check('in portrait the talk key, the emergency key and the names of groups are whole', async () => {
    await mobile.id(`group-${s.rescue}-select`).waitFor()
    expect(await whole(mobile.id('ptt')) && await whole(mobile.id('emergency')), 'a key is covered or off the screen')
    const clipped = await mobile.page.evaluate(() => [...document.querySelectorAll<HTMLElement>('.card .head b, [data-testid=emergency] b')].filter((e) => {
      const [own, around] = [e.getBoundingClientRect(), e.closest('button')!.getBoundingClientRect()]
      return e.scrollWidth > e.clientWidth + 1 && getComputedStyle(e).display !== 'inline' || own.left < around.left || own.right > around.right
    }).map((e) => e.textContent))
    expect(!clipped.length, `cut: ${clipped.join()}`)
  })
  await c.check('an alert names the place from which it came', async () => {
    await mobile.id('emergency').hover()
    await mobile.page.mouse.down()
    const place = desk.page.locator('[data-testid^=alert-][data-testid$=-place]')
    await place.waitFor()
    await mobile.page.mouse.up()
    expect((await place.textContent())!.includes('28.70123, 113.58456'), await place.textContent())
    await desk.page.locator('[data-testid^=alert-][data-testid$=-ack]').click()
    await desk.page.locator('[data-testid^=alert-][data-testid$=-clear]').click()
    await desk.id('alert-result-2').click()
    await place.waitFor({ state: 'detached' })
  })
  await c.check('a phone films with its rear camera first, and then with the other one', async () => {
    await go(mobile, 'video')
    await mobile.id('film-camera').click()
    await mobile.page.getByRole('dialog').getByRole('button', { name: '抢险一队' }).click()
    await mobile.id('film-start').click()
    await mobile.id('onair-camera').waitFor()
    const { cameras } = await asked()
    expect(cameras[0]?.facingMode?.exact === 'environment', cameras)
    await mobile.id('onair-turn').click()
    await until(async () => (await asked()).cameras.length > cameras.length, async () => JSON.stringify(await asked()))
    const next = (await asked()).cameras.at(-1)
    expect(next?.facingMode?.exact === 'user' || !!next?.deviceId?.exact, next)
  })
  await c.check('a member of the group sees the picture in the other browser', async () => {
    await go(viewer, 'video')
    await viewer.page.locator('.source[data-online=true]').first().click()
    await viewer.page.locator('.picture[data-state=live]').first().waitFor()
  })
  await mobile.close()
}
