import { answers, dial } from './calls.ts'
import type { Checks } from './checks.ts'
import type { Desk } from './desk.ts'
import { FRESH, go, login } from './desk.ts'
import type { Site } from './founding.ts'

/** Takes a position. */
export async function sit(desk: Desk, position: string): Promise<void> {
  await go(desk, 'positions')
  await desk.id(`position-${position}`).click()
  await desk.id('position-take').click()
  await desk.id('handover-read').check()
  await desk.id('handover-confirm').click()
  await desk.page.getByRole('dialog').waitFor({ state: 'detached' })
  await go(desk, 'dispatch')
}

/** A position becomes free when its occupant is gone. Its calls then ring at an occupied one. */
export async function absent(c: Checks, s: Site, first: Desk, second: Desk, caller: Desk): Promise<void> {
  const unstaffedLabel = (position: string) => caller.id(`position-${position}`).getByText('无人值守')
  await sit(second, s.spare)
  await go(caller, 'positions')
  await c.check('a desk is free at once after log-out', async () => {
    await first.id('settings-open').click()
    await first.id('logout').click()
    await unstaffedLabel(s.desk).waitFor({ timeout: 10000 }) // a lost page frees its position only after some time
  })
  await c.check('a call to a desk where nobody is rings at another one', async () => {
    await dial(caller, s.desk)
    await answers(second).waitFor()
  })
  await login(first, 'liqiang', FRESH)
  await sit(first, s.desk)
  await go(caller, 'positions')
  await c.check('a desk is free soon after its page was closed, and its call rings where somebody is', async () => {
    await second.close()
    await answers(first).waitFor()
    await unstaffedLabel(s.spare).waitFor()
  })
}
