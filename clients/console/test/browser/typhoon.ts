import { Checks, expect } from './day/checks.ts'
import { clicks } from './typhoon/clicks.ts'
import { identity } from './typhoon/identity.ts'
import { matters } from './typhoon/matters.ts'
import { Night } from './typhoon/night.ts'
import { mapLibre, tools } from './typhoon/tools.ts'

// npm run typhoon [-- PROGRAM]: a dispatcher uses the working screen at 1366×768 with the real server. Fails if a
// check does.
const [program = '../../bin/guantong'] = process.argv.slice(2)
const c = new Checks()
await Night.run(program, async (night) => {
  await night.beginShift()
  await tools(c, night)
  await clicks(c, night)
  await matters(c, night)
  await mapLibre(c, night)
  await identity(c, night)
  await c.check('no script fails, and no request leaves for another host', () =>
    expect(!night.faults.length, night.faults))
})
process.exit(c.report())
