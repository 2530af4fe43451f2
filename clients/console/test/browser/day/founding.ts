import type { Browser } from 'playwright-core'
import type { Checks } from './checks.ts'
import { expect, until } from './checks.ts'
import type { Desk } from './desk.ts'
import { FRESH, go, login, open, renew } from './desk.ts'
import { register } from './register.ts'
import type { Node } from './site.ts'

/** A typical office's table of people. Its groups are created before the import. */
const table = (rescue: string, shelter: string) => `姓名,类型,单位,职务,手机,登录名,角色,分机,通话组
王芳,人员,县应急局,值班员,13800138001,wangfang,调度员,,${rescue};${shelter}
李强,人员,县应急局,值班员,13800138002,liqiang,调度员,,${rescue};${shelter}
赵磊,人员,抢险一队,队长,13800138003,zhaolei,终端用户,,${rescue};${shelter}
值班电话,话机,县应急局,,,,,0301,${rescue}`

/** rescue and shelter are the numbers of two groups; desk and spare those of two positions. */
export interface Site { url: string; rescue: string; shelter: string; desk: string; spare: string; passwords: Map<string, string> }

/** The passwords that "guantong init" prints, by user. */
export const printed = (output: string): Map<string, string> =>
  new Map([...output.matchAll(/user\s+(\S+)\s+password (\S+)/g)].map((m) => [m[1], m[2]]))

/** Creates an object with the suggested number, and returns that number. */
async function createObject({ id, page }: Desk, kind: 'groups' | 'positions', name: string): Promise<string> {
  await id(`admin-${kind}`).click()
  await id(`${kind}-add`).click()
  await until(async () => await id('field-number').inputValue() !== '')
  const number = await id('field-number').inputValue()
  await id('field-name').fill(name)
  await id('object-save').click()
  await page.getByRole('dialog').waitFor({ state: 'detached' })
  return number
}

async function importTable({ id }: Desk, text: string): Promise<void> {
  await id('admin-import').click()
  await id('import-file').setInputFiles({ name: '通讯录.csv', mimeType: 'text/csv', buffer: Buffer.from(text) })
  await id('import-apply').click()
  await id('import-left').or(id('sheets-open')).first().waitFor()
}

/** Founds a site: the administrators set it up, each with their own rights. first: their initial passwords. */
export async function found(c: Checks, browser: Browser, node: Node, first: Map<string, string>): Promise<Site> {
  const sysadmin = await open(browser, node.url)
  await login(sysadmin, 'sysadmin', first.get('sysadmin')!)
  await c.check('a new password with the log-in name in it is refused for that reason', async () => {
    await sysadmin.id('pw-old').fill(first.get('sysadmin')!)
    await sysadmin.id('pw-new').fill('Sysadmin-2026-lai')
    await sysadmin.id('pw-submit').click()
    const why = await sysadmin.page.getByRole('alert').textContent()
    expect(!!why?.includes('登录名'), why)
  })
  await renew(sysadmin, first.get('sysadmin')!, FRESH)
  await go(sysadmin, 'admin')
  const [rescue, shelter] = [await createObject(sysadmin, 'groups', '抢险一队'), await createObject(sysadmin, 'groups', '转移安置组')]
  const [desk, spare] = [await createObject(sysadmin, 'positions', '值班席'), await createObject(sysadmin, 'positions', '指挥席')]
  await c.check('a wrong number is explained at its field, with one that is free', async () => {
    await sysadmin.id('admin-units').click()
    await sysadmin.id('units-add').click()
    await until(async () => await sysadmin.id('field-number').inputValue() !== '')
    const offered = await sysadmin.id('field-number').inputValue()
    await sysadmin.id('field-number').fill('20007')
    const why = await sysadmin.id('number-problem').textContent()
    expect(!!why?.includes('1 开头的 5 位数') && why.includes(offered), why)
  })
  await sysadmin.page.keyboard.press('Escape')
  await c.check('the system administrator imports people, and learns whose the log-ins are', async () => {
    await importTable(sysadmin, table(rescue, shelter))
    const left = await sysadmin.id('import-left').textContent()
    expect(!!left?.includes('安全管理员'), left)
  })
  await checkUnknownTelephone(c, sysadmin, node)
  await sysadmin.close()
  return { url: node.url, rescue, shelter, desk, spare, passwords: await createLogins(c, browser, node, first.get('secadmin')!, table(rescue, shelter)) }
}

/** The security administrator creates the log-ins of the same table and prints the passwords. */
async function createLogins(c: Checks, browser: Browser, node: Node, password: string, text: string): Promise<Map<string, string>> {
  const secadmin = await open(browser, node.url.replace('127.0.0.1', 'localhost'))
  const found = new Map<string, string>()
  await login(secadmin, 'secadmin', password)
  await renew(secadmin, password, FRESH)
  await go(secadmin, 'admin')
  await c.check('the security administrator imports the log-ins of the same table', async () => {
    await importTable(secadmin, text)
    await secadmin.id('sheets-open').click()
    await secadmin.id('sheet').first().waitFor()
    for (const sheet of await secadmin.id('sheet').all()) {
      const [user, code] = [await sheet.locator('dd').nth(2).textContent(), await sheet.locator('code').first().textContent()]
      found.set(user!, code!)
    }
    expect(['wangfang', 'liqiang', 'zhaolei'].every((u) => found.has(u)), [...found.keys()].join())
  })
  await c.check('slips name the announced address, however the page was opened', async () => {
    const slip = await secadmin.id('sheet').first().textContent()
    expect(!!slip?.includes(node.url) && !slip.includes('localhost'), slip)
  })
  await secadmin.page.close({ runBeforeUnload: false })
  await secadmin.close()
  return found
}

/** The page of telephones shows a telephone that uses an unassigned account. */
async function checkUnknownTelephone(c: Checks, { id }: Desk, node: Node): Promise<void> {
  await c.check('the page of telephones says why one is not registered', async () => {
    await id('admin-extensions').click()
    await register(node.sip, '0399')
    await id('strange-phones').getByText('0399').first().waitFor()
    const why = await id('strange-phones').textContent()
    expect(!!why?.includes('没有这个话机账号'), why)
  })
}
