import type { Annotation, Member } from '../../../src/wire/types.ts'
import type { Checks } from '../day/checks.ts'
import { expect, until } from '../day/checks.ts'
import type { Night } from './night.ts'

/** The working screen's other tools, each checked at the other end. */
export async function tools(c: Checks, night: Night): Promise<void> {
  const { desk, site } = night
  const id = (name: string) => desk.getByTestId(name)

  await c.check('the first start shows a map', () => desk.locator('[data-drawn-by]').waitFor())
  await c.check('the search finds a person by their mobile, and their card dials it', async () => {
    await desk.keyboard.press('Control+k')
    await id('search-input').fill('139 0001 2103')
    await desk.getByRole('option', { name: '网格员204' }).click()
    await id('card-place').filter({ hasText: '下溪村' }).waitFor()
    await id('card-call').click()
    await until(() => site.dialled.includes('13900012103'), () => site.dialled)
    await id('card-close').click()
  })
  await c.check('a drag moves a person to another group', async () => {
    await id('group-10022-select').hover()
    await id('group-10022-people').click()
    await id('name-12100').dragTo(id('group-10021-select'))
    const groups = async () => (await site.list<Member>('/units/12100/groups')).map((m) => m.group).join()
    await until(async () => await groups() === '10021', groups, 20000)
    await id('group-10022-people').click()
  })
  await c.check('a drag from the tab of the people shows the groups, and adds the person to one', async () => {
    await id('tab-people').click()
    for (const office of ['滨海镇', '滨海镇/下溪村']) await id(`office-${office}`).click()
    await id('name-12100').hover()
    await desk.mouse.down()
    await id('tab-groups').hover()
    for (const x of [30, 40]) await id('group-10022-select').hover({ position: { x, y: 10 } })
    await desk.mouse.up()
    const groups = async () => (await site.list<Member>('/units/12100/groups')).map((m) => m.group).join()
    await until(async () => await groups() === '10021,10022', groups, 20000)
    await id('tab-groups').click()
  })
  await c.check('a drawing reaches the large screen, and its name stays text', async () => {
    await id('tool-annotate').click()
    await id('plot').click({ position: { x: 200, y: 120 } })
    await id('annotation-text').fill('<b>小学</b>')
    await id('annotation-save').click()
    await id('annotation-saved').waitFor()
    await id('tool-close').click()
    const [[drawing], screen] = [await site.list<Annotation>('/annotations'), await night.openScreen()]
    const name = await screen.getByTestId(`mark-n${drawing.id}`).getAttribute('title')
    await screen.locator('[data-drawn-by]').waitFor()
    await screen.context().close()
    expect(name === '<b>小学</b>' && !await id('plot').locator('b').count(), name)
  })
  await c.check('the map works in a second window, and so does the talk key', async () => {
    await id('group-10012-select').click()
    const [other] = await Promise.all([desk.waitForEvent('popup'), id('detach').click()])
    await other.locator('[data-drawn-by]').waitFor()
    await other.keyboard.down('Space')
    await desk.locator('[data-testid=ptt-state][data-state=granted]').waitFor()
    await other.close()
    await desk.locator('[data-testid=ptt-state][data-state=idle]').waitFor()
  })
}

/** Without a graphics card, MapLibre draws only on request. */
export async function mapLibre(c: Checks, { desk }: Night): Promise<void> {
  await c.check('MapLibre draws the map, and the plain painter takes over when WebGL is lost', async () => {
    await desk.getByTestId('settings-open').click()
    await desk.getByTestId('renderer').selectOption('maplibre')
    await desk.keyboard.press('Escape')
    await desk.locator('[data-drawn-by=maplibre] .maplibregl-canvas')
      .evaluate((canvas: HTMLCanvasElement) =>
        canvas.getContext('webgl2')!.getExtension('WEBGL_lose_context')!.loseContext())
    await desk.locator('[data-drawn-by=plain]').waitFor()
  })
}
