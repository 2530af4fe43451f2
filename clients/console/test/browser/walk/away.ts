import type { Scene } from './scene.ts'
import { visit } from '../launch.ts'

/** Other sites (one declared lost), positions, and devices of other networks. */
export async function away({ page, id, shot }: Scene): Promise<void> {
  await visit(page, 'health')
  await id('site-3-open').click()
  await shot('sites')
  await id('lost-5-begin').click()
  for (const [m, how] of [
    ['phone', 'tried'], ['satphone', 'tried'], ['radio', 'tried'], ['shortwave', 'lacking'], ['beidou', 'tried'], ['neighbour', 'tried'],
  ]) await id(`lost-${m}-${how}`).click()
  await shot('sites-losing')
  await id('lost-messenger-tried').click()
  await id('lost-confirm').click()
  await page.locator('[data-testid="lost-5"][data-lost="true"]').waitFor()
  await shot('sites-lost')
  await visit(page, 'plot')
  await id('point-u10106').locator('button').first().click()
  await shot('plot')
  await visit(page, 'health')
  await id('gateways-page').scrollIntoViewIfNeeded()
  await shot('gateways')
}

/** The console's node dies while somebody talks, and then the other one. */
export async function moved({ mock, second, page, id, shot }: Scene): Promise<void> {
  await visit(page, 'health')
  await id('node-node-3').scrollIntoViewIfNeeded()
  await shot('nodes')
  await visit(page, 'dispatch')
  await page.keyboard.down('Space')
  await id('ptt-state').and(page.locator('[data-state=granted]')).waitFor()
  const [here, there] = (await id('at-node').getAttribute('data-node')) === 'node-2' ? [second, mock] : [mock, second]
  await here.close()
  await page.locator('[data-notice=moved]').waitFor()
  await id('ptt-state').and(page.locator('[data-state=granted]')).waitFor()
  await shot('moved')
  await page.keyboard.up('Space')
  await visit(page, 'messages')
  await shot('moved-messages')
  await there.close()
  await page.locator('[data-notice=link_lost]').waitFor()
  await shot('cut')
}

/** The large screen of the command room, a page of its own. */
export async function situation({ mock, page, id, shot }: Scene): Promise<void> {
  await page.goto(`${mock.url}/situation.html#${'5'.repeat(32)}`)
  await id('verdict').waitFor()
  await shot('situation')

  // Beside a map a list has little room, and one long line fills it.
  const names = ['副指挥长', '气象局局长', '水利局局长', '自然资源局局长', '乡镇长']
  const steps = ['a', 'b', 'c'].map((key) => ({ kind: 'step', id: key, what: '通报响应级别', count: 5, names, since: 1 }))
  await page.route('**/api/v1/situation', async (route) => {
    const news = await (await route.fetch()).json() as object
    await route.fulfill({ json: { ...news, places: true, items: steps, counts: { step: steps.length } } })
  })
  await id('away').getByText('通报响应级别').first().waitFor()
  await shot('situation-long-line')
  const isCut = await id('away').evaluate((e) =>
    e.scrollHeight > e.clientHeight + 1 || e.getBoundingClientRect().bottom > innerHeight)
  if (isCut) throw new Error("the large screen cuts a list's last line off")
  await page.unrouteAll({ behavior: 'ignoreErrors' })
}
