import { Checks, expect } from './day/checks.ts'
import { caller } from './member/caller.ts'
import { calls, conference } from './member/calls.ts'
import { chats, keys } from './member/chats.ts'
import { cutSpeech, laterNode } from './member/failures.ts'
import { offline } from './member/offline.ts'
import { orders } from './member/orders.ts'
import { Scene } from './member/scene.ts'
import { status } from './member/status.ts'
import { stranger } from './member/stranger.ts'
import { Night } from './typhoon/night.ts'

// npm run member [-- PROGRAM [FOLDER]]: a phone's page and a desk call and write to each other at the real server.
// Fails if a check does. The folder gets pictures of the page in two sizes, by day and by night.
const [program = '../../bin/guantong', folder] = process.argv.slice(2)
const c = new Checks()
await Night.run(program, async (night) => {
  const scene = await Scene.begin(night, folder)
  for (const part of [calls, conference, chats, stranger, keys, status, cutSpeech, orders, caller, offline, laterNode]) {
    await part(c, scene)
  }
  await c.check('no script fails', () => expect(!scene.faults.length, scene.faults))
})
process.exit(c.report())
