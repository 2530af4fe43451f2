import { rollCall, waiting } from './day/calls.ts'
import { Checks } from './day/checks.ts'
import { commands, door } from './day/commands.ts'
import { FRESH, login, open, renew } from './day/desk.ts'
import { handOver, order, remembered } from './day/evacuation.ts'
import { found, printed } from './day/founding.ts'
import { outlive } from './day/nodes.ts'
import { phone } from './day/held.ts'
import { audited, saved } from './day/record.ts'
import { absent, sit } from './day/seats.ts'
import { NAME, Node } from './day/site.ts'
import { trusting } from './day/trust.ts'
import { groups, messages } from './day/words.ts'
import { launch, launchAt } from './launch.ts'

// npm run day [-- PROGRAM]: a day at a county's consoles, in Chromium and Firefox, with the real server.
// "guantong init" sets the site up on loopback, in a folder of its own. Fails if a check does.
const [program = '../../bin/guantong'] = process.argv.slice(2)
const c = new Checks()
const node = await Node.prepare(program, 'node-1')
const initialPasswords = printed(await node.command('init'))
const [chromium, firefox] = await Promise.all([
  launchAt(await trusting(c, node), `--host-resolver-rules=MAP ${NAME} 127.0.0.1`, '--use-fake-device-for-media-stream=device-count=3'), launch('firefox'),
])
try {
  await node.serve()
  await door(c, [chromium, firefox], node)
  // Set up the site's groups, desks and users.
  const site = await found(c, chromium, node, initialPasswords)
  const firstLogin = async (browser: typeof chromium, user: string) => {
    const desk = await open(browser, site.url)
    await login(desk, user, site.passwords.get(user)!)
    await renew(desk, site.passwords.get(user)!, FRESH)
    return desk
  }
  const [wang, li, zhao] = [await firstLogin(chromium, 'wangfang'), await firstLogin(chromium, 'liqiang'), await firstLogin(firefox, 'zhaolei')]
  // The scenes build on one another, so their order matters.
  await sit(wang, site.desk)
  await groups(c, site, wang)
  await messages(c, site, wang, zhao)
  await order(c, wang, zhao)
  await waiting(c, site, wang, [li, zhao])
  await rollCall(c, site, wang, zhao)
  await handOver(c, site, wang, li, zhao)
  await remembered(c, li)
  await saved(c, site, wang)
  await phone(c, chromium, site, 'liqiang', FRESH, wang, zhao)
  await commands(c, node, wang)
  await audited(c, chromium, site, initialPasswords.get('auditadmin')!)
  await absent(c, site, li, wang, zhao)
  await Promise.all([li.close(), zhao.close()]) // Firefox connects pages to the same address only one after the other
  await outlive(c, [chromium, firefox], site, node, 'wangfang', FRESH)
} finally {
  await Promise.all([chromium.close(), firefox.close(), node.kill()])
  node.remove()
}
process.exit(c.report())
