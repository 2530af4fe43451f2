import type { Checks } from '../day/checks.ts'
import { expect } from '../day/checks.ts'
import { visit } from '../launch.ts'
import type { Night } from './night.ts'

/** A plea from its arrival to its end, at two desks. Each check goes on from the one before. */
export async function matters(c: Checks, night: Night): Promise<void> {
  const { desk, site } = night
  const [writer] = night.teams[4]
  const write = (text: string) => writer.call('POST', '/messages', { to: [10910], text })
  const row = desk.getByTestId('matter').filter({ hasText: '三人被困' })
  const inTone = (tone: string) => row.and(desk.locator(`[data-tone=${tone}]`)).waitFor()
  async function press(id: string): Promise<void> {
    await row.locator('b').first().click()
    if (!await row.getByTestId(id).count()) await row.getByTestId('matter-more').click()
    await row.getByTestId(id).click()
  }
  await site.colleague()
  const other = await night.logIn(await night.open(), 'liqiang')

  await c.check('a plea waits in one red row', async () => {
    await write('库尾村三人被困，请求救援')
    await inTone('life')
  })
  await c.check('a taken plea is still there after a reload', async () => {
    await press('outside-read')
    await inTone('taken')
    await desk.reload()
    await inTone('taken')
  })
  await c.check('further words join its row, and are marked as new', async () => {
    await write('水已经到二楼了')
    await row.getByTestId('matter-new').waitFor()
    await row.locator('b').first().click()
    expect(await desk.getByTestId('matter').filter({ hasText: '到二楼' }).count() === 1, await row.innerText())
  })
  await c.check('it is read, and passed to a colleague', async () => {
    await press('matter-read')
    await row.getByTestId('matter-new').waitFor({ state: 'detached' })
    await press('matter-pass')
    await desk.getByTestId('pass-liqiang').click()
    await row.locator('.line').filter({ hasText: '李强 已接手' }).waitFor()
  })
  await c.check('the duty log and the hand-over list it once, under its new taker', async () => {
    await visit(desk, 'positions')
    await desk.getByTestId('log-open').getByText(/李强 已接手.*三人被困/).waitFor()
    await desk.getByTestId('position-leave').click()
    await desk.getByTestId('handover').getByText('正在核对').waitFor({ state: 'detached' })
    const sheet = await desk.getByTestId('handover').innerText()
    expect(sheet.match(/三人被困|到二楼/g)?.length === 2, sheet)
  })
  await c.check('it is taken over, and its end is an end at both desks', async () => {
    await desk.keyboard.press('Escape')
    await visit(desk, 'dispatch')
    await press('matter-take-over')
    await row.locator('.line').filter({ hasText: '值班员 已接手' }).waitFor()
    await press('matter-end')
    await desk.getByTestId('alert-result-1').click()
    for (const page of [desk, other]) {
      await page.getByTestId('matter').filter({ hasText: '三人被困' }).waitFor({ state: 'detached' })
    }
  })
  await other.context().close()
}
