// Texts about restored copies of a site, and about the releases of other sites.
export const zh = {
  degraded: { rehearsal: '恢复验证副本', twin_site: '本站有副本在运行', twin_neighbour: '其他站点有副本在运行', not_followed: '其他站点不认本服务器',
    ops_missing: '有站点的消息没有收到' },
  notice: {
    degraded_rehearsal: '这是恢复验证用的副本，没有连接任何站点、终端和网关。值班请回到真实站点。',
    degraded_twin_site: '其他站点发现本站还有一个从备份恢复的副本在运行。请立即通知运维：关闭副本，并按“站点”页的说明确认以哪一个为准。较早版本的站点发给副本的消息不会补发，请电话核对。',
    degraded_ops_missing: '有一个较早版本的站点发来的消息或告警没有到达本站，也不会补发。请到“站点”页查看是哪一个，电话核对，并通知运维。',
    degraded_twin_neighbour: '有一个站点和它从备份恢复的副本同时在运行，本站只与其中一个通信。请立即通知运维；重要事项请电话核实。详见“站点”页。',
    degraded_not_followed: '其他站点认的是本站的另一套服务器，拒绝与这一套通信：这里收不到它们的消息和告警。请立即通知运维，并改用电话联系。',
  },
  release: '版本 {release}（集群版本 {n}）', earlier: '较早版本（集群版本不低于 {n}）', unknown: '版本不明，可能是旧版本',
  unshown: '对方的版本可能看不到：{list}', messages: '长消息 {n} 条', reports: '信息报告 {n} 份', warnings: '预警 {n} 条',
  rivals: '该站点有副本：本站只与 {followed} 通信，已拒绝 {rivals}。', our_rivals: '该站点发现本站有副本：{rivals}。',
  missing: '该站点发出的 {n} 项内容（消息、告警或回执）没有到达，可能被本站从备份恢复的副本收走了。',
  settle: '对方版本较早，不会补发：请电话问清最近发过什么，请其重发。之后由管理员在服务器上执行：guantong site settle {site}',
  decide: '请管理员核实后在服务器上执行：guantong site follow {site} 保留的那一个的编号',
  before: {
    message: '{names} 可能是旧版本，看不到这么长的消息。请分成几条发送，每条不超过 2700 字。',
    warning: '{names} 可能是旧版本，不显示预警。若在预警区域内，其值班员会收到一条特急消息，但不会自动叫应，请电话确认。',
    report: '{names} 可能是旧版本，看不到信息报告。签发后请同时电话报告，或打印传真。',
  },
}

export const en: typeof zh = {
  degraded: {
    rehearsal: 'rehearsal of a restore', twin_site: 'a copy of this site is running', twin_neighbour: 'a copy of another site is running',
    not_followed: 'other sites refuse this server', ops_missing: 'messages of another site are missing',
  },
  notice: {
    degraded_rehearsal: 'This copy is a rehearsal of a restore. It has no sites, terminals or gateways. Go to the real site for duty.',
    degraded_twin_site: 'Other sites hear a restored copy of this site. Tell operations now: stop the copy, '
      + 'and decide as the page Sites says. '
      + 'Sites with an older release do not send again what the copy has taken: ask them by telephone.',
    degraded_ops_missing: 'Messages or alerts of a site with an older release have not come, and will not be sent again. '
      + 'The page Sites names it. Telephone it, and tell operations.',
    degraded_twin_neighbour: 'Another site and its restored copy are both running, and we talk to only one. Tell operations now, '
      + 'and confirm what matters by telephone. See the page Sites.',
    degraded_not_followed: 'Other sites follow another server of this site and refuse this one: '
      + 'their messages and alerts do not come here. '
      + 'Tell operations now, and use the telephone.',
  },
  release: 'release {release} (cluster version {n})', earlier: 'an earlier release (cluster version {n} or later)',
  unknown: 'release unknown, perhaps old',
  unshown: 'Its release may not show: {list}', messages: '{n} long texts', reports: '{n} reports', warnings: '{n} warnings',
  rivals: 'This site has a copy: we talk only to {followed}, and refuse {rivals}.', our_rivals: 'This site hears a copy of ours: {rivals}.',
  missing: '{n} things that it sent (messages, alerts or receipts) have not come. A restored copy of this site may have taken them.',
  settle: 'Its release does not send them again: ask by telephone what it has sent lately, and have that repeated. '
    + 'Then an administrator runs on the server: guantong site settle {site}',
  decide: 'An administrator checks, then runs on the server: guantong site follow {site} INCARNATION-TO-KEEP',
  before: {
    message: '{names} may run an old release, which does not show so long a text. Send it in parts of at most 2700 characters.',
    warning: '{names} may run an old release, which shows no warnings. If it is in the area, its dispatchers get a flash message, '
      + 'but nobody is called: confirm by telephone.',
    report: '{names} may run an old release, which shows no reports. After signing, also telephone, or print and fax it.',
  },
}
