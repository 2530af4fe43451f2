import { setTimeout as pause } from 'node:timers/promises'
import type { Page } from 'playwright-core'
import { FRESH } from './day/desk.ts'
import { visit } from './launch.ts'
import { RESCUE } from './rescue/site.ts'
import { caller } from './typhoon/county.ts'
import { Night } from './typhoon/night.ts'

// npm run crowd [-- PROGRAM]: 5,000 people on the map, of whom 500 move each second, without a graphics card.
// Measures the log-in, the first map, and the talk key with and without the map.
const [program = '../../bin/guantong'] = process.argv.slice(2)
const [PEOPLE, MOVES_A_SECOND, PRESSES, FIRST_UNIT] = [5000, 500, 40, 13000]
/** The server limits the requests from one address. */
const SOURCES = 50

/**
 * Adds the people, gives each a location, and keeps them moving. The returned function stops that and gives
 * the rate.
 */
async function crowd({ site }: Night): Promise<() => Promise<number>> {
  const token = async (user: string) =>
    (await caller(site, '', 99)<{ token: string }>('POST', '/login', { user, password: FRESH })).token
  const [admin, dispatcher] = [caller(site, await token('sysadmin'), 99), await token('zhiban')]
  const rows = Array.from({ length: PEOPLE }, (_, i) => `${FIRST_UNIT + i},队员${i},person,第${i % 20}镇/第${i % 200}村`)
  for (let i = 0; i < PEOPLE; i += 1000) {
    await admin('POST', '/import', ['number,name,kind,org', ...rows.slice(i, i + 1000)].join('\n'))
  }
  const sources = Array.from({ length: SOURCES }, (_, i) => caller(site, dispatcher, 100 + i))
  let moves = 0
  const moveSome = () => Promise.all(sources.map((call) => {
    const i = ++moves % PEOPLE
    const at = { lat: 27.9 + (i % 70) / 140 + Math.sin(moves) / 2000, lon: 120.4 + i / 8400 + Math.cos(moves) / 2000 }
    return call('PUT', `/units/${FIRST_UNIT + i}/fix`, at)
  }))
  while (moves < PEOPLE) await moveSome()
  const began = Date.now()
  let running = true
  const moving = (async () => {
    while (running) {
      await Promise.all([
        moveSome(),
        pause(Math.max(0, began + (1000 * (moves - PEOPLE)) / MOVES_A_SECOND - Date.now())),
      ])
    }
  })()
  return async () => { running = false; await moving; return (1000 * (moves - PEOPLE)) / (Date.now() - began) }
}

/** Notes in the page how long after the log-in's submission it is usable, and has a map. */
function timeLogIn(): Promise<{ usable: number; map: number }> {
  const all = [['[data-connected=true]', '[data-testid$=-select]'], ['[data-drawn-by]']]
  return new Promise((done) => window.addEventListener('submit', ({ timeStamp }) => {
    void Promise.all(all.map(async (selectors) => {
      while (!selectors.every((s) => document.querySelector(s))) await new Promise((r) => setTimeout(r, 10))
      return Math.round(performance.now() - timeStamp)
    })).then(([usable, map]) => done({ usable, map }))
  }, true))
}

/** From the key's press to the talk signal, in ms. */
async function timeKey(page: Page): Promise<string> {
  const key = await page.evaluateHandle(() => {
    const last = { at: 0 }
    window.addEventListener('keydown', (e) => { last.at = e.timeStamp }, true)
    return last
  })
  const waits: number[] = []
  for (let i = 0; i < PRESSES; i++) {
    await pause(200 + 37 * (i % 7))
    await page.keyboard.down('Space')
    await pause(150) // looking at the page any earlier would delay it
    const grantedAt = await page.locator('[data-testid=ptt-state][data-state=granted]').getAttribute('data-granted-at')
    waits.push(Number(grantedAt) - (await key.jsonValue()).at)
    await page.keyboard.up('Space')
  }
  waits.sort((a, b) => a - b)
  return [50, 95, 100].map((p) => `p${p} ${Math.round(waits[Math.ceil((PRESSES * p) / 100) - 1])} ms`).join(', ')
}

await Night.run(program, async (night) => {
  const page = await night.open()
  const stop = await crowd(night)
  const [times] = await Promise.all([page.evaluate(timeLogIn), night.logIn(page)])
  console.log(`log-in to usable ${times.usable} ms, to the first map ${times.map} ms`)
  await page.getByTestId(`group-${RESCUE}-select`).click()
  await page.locator('[data-testid^=mark-u]').first().waitFor()
  console.log(`key to signal, with the plain map: ${await timeKey(page)}`)
  await visit(page, 'calls')
  console.log(`key to signal, without a map:      ${await timeKey(page)}`)
  await page.getByTestId('settings-open').click()
  await page.getByTestId('renderer').selectOption('maplibre')
  await page.keyboard.press('Escape')
  await visit(page, 'dispatch')
  await page.locator('[data-drawn-by=maplibre]').waitFor()
  console.log(`key to signal, with MapLibre:      ${await timeKey(page)}`)
  const moveRate = Math.round(await stop())
  console.log(`${moveRate} moves a second; errors and requests to other hosts: ${night.faults.join() || 'none'}`)
})
process.exit(0)
