import type { Checks } from './checks.ts'
import { expect, until } from './checks.ts'
import type { Desk } from './desk.ts'
import { go } from './desk.ts'
import type { Site } from './founding.ts'

/** Selects the groups for the talk key. */
export async function groups(c: Checks, s: Site, { id }: Desk): Promise<void> {
  await c.check('several groups are ticked one after the other', async () => {
    for (const n of [s.rescue, s.shelter]) await id(`group-${n}-select`).click()
    for (const n of [s.rescue, s.shelter]) expect(await id(`group-${n}-select`).getAttribute('aria-pressed') === 'true', `${n} is not ticked`)
    await id(`group-${s.shelter}-select`).click()
  })
  await c.check('the talk bar tells how many members are online', async () => {
    // Two colleagues are logged in, and the telephone isn't registered.
    const text = () => id('members-online').textContent()
    await until(async () => (await text())?.includes('2 / 3 人在线') === true, text)
  })
}

async function send({ id }: Desk, text: string, sign: boolean): Promise<void> {
  await id('message-input').fill(text)
  await id('message-sign').setChecked(sign)
  await id('message-send').click()
}

/** A message that everybody has to sign for. */
export async function messages(c: Checks, s: Site, writer: Desk, reader: Desk): Promise<void> {
  await go(writer, 'messages')
  await writer.id(`thread-${s.rescue}`).click()
  const last = writer.page.locator('article.msg.mine').last()
  await c.check('what has become of a message is in sight after sending', async () => {
    await send(writer, Array.from({ length: 40 }, (_, i) => `第 ${i + 1} 段堤防巡查完毕，水位平稳`).join('\n'), false)
    await last.getByTestId('message-whole').waitFor()
    await send(writer, '各队 16:00 前上报转移人数', true)
    await last.getByText('各队 16:00 前').waitFor()
    const [list, footer] = [await writer.id('message-list').boundingBox(), await last.locator('footer').boundingBox()]
    expect(!!list && !!footer && footer.y + footer.height <= list.y + list.height + 1, { list, footer })
  })
  await c.check('a message to be signed for tells who has not signed', async () => {
    await go(reader, 'messages')
    await reader.id(`thread-${s.rescue}`).click()
    await reader.page.locator('article.msg.must').getByRole('button', { name: '确认收到' }).click()
    const sum = last.getByTestId('reach')
    await until(async () => /已确认 1\s*共 \d/.test(await sum.textContent() ?? ''), () => sum.textContent())
    await last.getByTestId('sign-urge').waitFor()
    await last.locator('footer .state').click()
    const missing = await last.getByTestId('sign-missing').textContent()
    expect(!!missing?.includes('李强') && !missing.includes('赵磊'), missing)
  })
}
