import type { Page } from 'playwright-core'
import type { Checks } from '../day/checks.ts'
import { expect } from '../day/checks.ts'
import { visit } from '../launch.ts'
import type { Scene } from './scene.ts'

/** The status that a person sets, wherever it shows. */
export async function status(c: Checks, s: Scene): Promise<void> {
  const { phone, desk } = s.night
  const screen = await s.night.openScreen()
  const onMap = (page: Page, word: string) => page.locator(`[data-testid^=mark-u][title*="（自报） ${word}"]`).waitFor()
  const task = desk.getByTestId(`need-${s.unit}`)
  const row = screen.locator('[data-tone=life]').filter({ hasText: '需要支援 · 巡查员1' })
  await c.check('a need for support is on the maps, and on desk and large screen until it is ended', async () => {
    await phone.id('status-needs_support').tap()
    await desk.getByText('请求支援').first().waitFor()
    await Promise.all([task.waitFor(), row.waitFor(), onMap(desk, '需要支援'), onMap(screen, '需要支援')])
    await s.shotOf(desk, 'desk-support')
    await s.shotOf(screen, 'screen-support')
    await task.getByTestId('need-handled').click()
    await row.waitFor({ state: 'detached' })
    await task.getByTestId('matter-end').click()
    await desk.getByTestId('alert-result-1').click()
    await task.waitFor({ state: 'detached' })
  })
  await c.check('another status is on the map, counted on the large screen, and in the duty log', async () => {
    await phone.id('status-on_scene').tap()
    await onMap(desk, '到场')
    await screen.getByTestId('deployed').filter({ hasText: '到场 1' }).waitFor()
    await visit(desk, 'positions')
    await desk.getByTestId('log-kind').selectOption({ label: '人员状态' })
    for (const line of ['需要支援', '需要支援（已接手）', '到场']) {
      await desk.getByText(`巡查员1（自报）：${line}`).first().waitFor()
    }
    await s.shotOf(desk, 'desk-log')
  })
  await screen.context().close()
  await c.check("the desk finds the person among a group's members, and sees device, battery and status", async () => {
    await visit(desk, 'dispatch')
    await desk.getByTestId('group-10011-select').hover()
    await desk.getByTestId('group-10011-people').click()
    await desk.getByTestId('member-find').fill('巡查')
    const members = desk.locator('.seats')
    await members.getByTestId(`activity-${s.unit}`).filter({ hasText: '到场' }).waitFor()
    expect(await members.locator('li').count() === 1, await members.innerText())
    await members.getByTestId(`name-${s.unit}`).click()
    await desk.getByTestId('card-devices').filter({ hasText: /手机.*\d+%/s }).waitFor()
    await s.shotOf(desk, 'desk-card')
    await desk.getByTestId('card-close').click()
    await s.shot('talk')
  })
}
