import { appendFileSync } from 'node:fs'
import type { Alert, Annotation, Disclosure, PartnerReply, TAKPackage } from '../../src/wire/types.ts'
import { Checks, expect } from './day/checks.ts'
import { RESCUE, Site } from './rescue/site.ts'
import { goatak, nodeTAK, unpack } from './tak/peers.ts'

// npm run tak -- NODE_TAK GOATAK [PROGRAM]: two Cursor-on-Target programs of others talk through the real server.
// NODE_TAK is a folder in which @tak-ps/node-tak is installed, and GOATAK is goatak's client. That one's web page
// listens on all addresses, so run this in a network namespace.
const [installed, goatakClient, program = '../../bin/guantong'] = process.argv.slice(2)
const ADDRESS = '127.0.0.1:18089'
const [LI, WANG, LEADER] = [10301, 10303, 10304]
const c = new Checks()
const site = await Site.prepare(program)
appendFileSync(site.node.config, `tak: { listen: "${ADDRESS}" }\n`)
const running: { close(): unknown }[] = []
const pack = async (owner: object) =>
  unpack(await site.security<TAKPackage>('POST', '/tak/devices', owner), site.node.folder)
const point = (lat: number, lon: number) => ({ type: 'Point', coordinates: [lon, lat] })

async function secondDispatcher() {
  await site.admin('PUT', `/units/${LEADER}`, { number: LEADER, name: '带班', kind: 'person' })
  const user = { name: 'daiban', unit: LEADER, roles: ['dispatcher'] }
  return site.login('daiban', (await site.security<{ password: string }>('PUT', '/users/daiban', { user })).password)
}

try {
  await site.found()
  await site.admin('PUT', `/units/${WANG}`, { number: WANG, name: '王芳', kind: 'person' })
  await site.admin('PUT', `/groups/${RESCUE}/members/${WANG}`, { group: RESCUE, unit: WANG, talk: true })
  await site.security('PUT', '/users/wangfang', { user: { name: 'wangfang', unit: WANG, roles: ['unit'] } })
  const wang = goatak(goatakClient, ADDRESS, await pack({ unit: WANG }))
  running.push(wang)
  const li = await nodeTAK(installed, ADDRESS, await pack({ unit: LI }), 'NODE-1')
  running.push(li)

  await c.check('positions go both ways', async () => {
    li.locate(28.45, 119.47)
    await li.has('王芳', '28.47')
    await wang.has('unit', '"lat":28.45')
  })
  await c.check('chat goes both ways, and comes from the desk', async () => {
    li.chat(`guantong-${RESCUE}`, '桥断了 <b>')
    await wang.has('message', '李强：桥断了')
    await wang.call('message', { from: 'GO', from_uid: 'GO-1', to_uid: `guantong-${LI}`, chatroom: '李强', text: '我绕行' })
    await li.has('我绕行', '王芳')
    await site.dispatcher('POST', '/messages', { to: [RESCUE], text: '注意安全' })
    await Promise.all([li.has('注意安全'), wang.has('message', '注意安全')])
  })
  await c.check('a marker and an area reach the other, and the map', async () => {
    const landslide = { lat: 28.46, lon: 119.49 }
    await wang.call('unit', { category: 'point', type: 'b-m-p-s-m', callsign: '塌方点', ...landslide, send: true })
    await li.has('塌方点')
    const corners = [[119.475, 28.46], [119.485, 28.46], [119.48, 28.468], [119.475, 28.46]]
    li.send('area', { callsign: '积水区', stroke: '#0000ff' }, { type: 'Polygon', coordinates: [corners] })
    await wang.has('unit', '积水区')
    const kinds = (await site.list<Annotation>('/annotations')).map((a) => a.kind).sort()
    expect(kinds.join() === 'area,point', kinds)
  })
  await c.check('the alert of each reaches the other and the desk', async () => {
    li.send('NODE-1-9-1-1', { type: 'b-a-o-tbl', callsign: 'NODE-Alert' }, point(28.45, 119.47))
    await Promise.all([li.has('求救已发出'), wang.has('message', '李强 紧急求救'), wang.has('unit', 'b-a-o-tbl')])
    await wang.call('unit', { category: 'point', type: 'b-a-o-tbl', callsign: 'GO', lat: 28.47, lon: 119.5, send: true })
    await li.has('b-a-o-tbl', '王芳-Alert')
    const open = await site.list<Alert>('/alerts?open=1')
    expect(open.length === 2, open)
    for (const a of open) await site.dispatcher('POST', `/alerts/${a.id}/clear`, {})
    await li.has('b-a-o-can')
  })
  await c.check('a partner’s device sees what is disclosed, until it is withdrawn', async () => {
    const { partner } = await site.dispatcher<PartnerReply>('POST', '/partners', { name: '蓝天救援队', kind: 'account' })
    const guest = await nodeTAK(installed, ADDRESS, await pack({ partner: partner.id, name: '一号艇' }), 'NODE-2')
    running.push(guest)
    guest.locate(28.44, 119.46)
    const d = await site.dispatcher<Disclosure>('POST', '/disclosures', {
      partner: partner.id, kinds: ['locations', 'messages'], groups: [RESCUE], write: true,
      since: Date.now() - 3600e3, until: Date.now() + 3600e3,
    })
    await (await secondDispatcher())('POST', `/disclosures/${d.id}/approve`, {})
    const shown = await guest.has('callsign="王芳"')
    guest.chat('All Chat Rooms', '艇已下水')
    await wang.has('message', '艇已下水')
    await site.dispatcher('DELETE', `/disclosures/${d.id}`)
    await guest.has('t-x-d-d', shown.uid())
  })
} finally {
  for (const peer of running) peer.close()
  await site.close()
}
process.exit(c.report())
