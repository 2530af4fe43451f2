import * as way from '../thin/way_texts'

// Texts of other sites: their links, lost sites, changes to their groups, restored copies and releases.
const lineageZh = {
  degraded: {
    rehearsal: '恢复验证副本', twin_site: '本站有副本在运行', twin_neighbour: '其他站点有副本在运行',
    not_followed: '其他站点不认本服务器',
  },
  notice: {
    degraded_rehearsal: '没有连接任何站点、终端和网关。值班请回到真实站点。',
    degraded_twin_site: '请立即通知运维。',
    degraded_twin_neighbour: '本站只与其中一个通信。请立即通知运维，重要事项请电话核实。',
    degraded_not_followed: '这里收不到它们的消息和求救。请立即通知运维，并改用电话联系。',
  },
  release: '版本 {release}（集群版本 {n}）',
  unnamed: '集群版本 {n}',
  unknown: '尚未告知版本',
  rivals: '该站点有副本：本站只与 {followed} 通信，已拒绝 {rivals}。', our_rivals: '该站点发现本站有副本：{rivals}。',
  decide: '请管理员核实后在服务器上执行：guantong site follow {site} 保留的那一个的编号',
}

export const zh = {
  nav: { sites: '站点' },
  sites: {
    how: '管理员登记上级或下级站点后，这里显示每条链路的状态和待发内容。',
    duty_room: '{site}值班室', title: '站点与链路', live: '话音互通：{n} 个组', own: '本站点', number: '站点号 {n}',
    state: {
      reachable: '可达', forwarded: '经转发可达', one_way: '单向传送', cut_off: '通信中断', expelled: '已断开关系',
      not_tried: '尚未试通', no_answer: '没有应答', thin: '仅窄带可达', by_files: '靠离线摆渡',
    },
    bearer: way.zh.bearer,
    link_up: '已通 {t}', link_down: '链路中断 {t}', link_opening: '正在接通', link_tried: '已试', idle: '无待传',
    link_answered: '已试通', link_idle: '空闲', by: '经 {via} 转发', no_own: '本站点与它没有直达链路',
    others: '，经外部节点转送', one_way: '，无回执', clear: '，未加密', no_link: '没有链路', heard: '最近联系 {at}',
    never: '还没有联系过', expelled: '{at} 断开', waiting: '待传 {n} 件', settled: '全部送达并确认',
    stored: '已存好，等待链路', other_data: '其他数据 {size} 待同步', through: '约 {t} 传完',
    col: { bearer: '链路', node: '本端节点', remote: '对端地址', rate: '速率' },
    totals: '对方已确认 {acked} 件，已收到对方 {taken} 件', on_the_way: '替其他站点转发 {n} 件',
    blocked: '{n} 件在等它所引用的内容',
    one_way_means: '经网闸单向传送：内容已写入导出目录，由网闸送往对方。'
      + '对方没有回执时，这里无从得知是否送到，系统会隔一段时间重写几次；要紧的内容请另行电话核实。',
    trouble: {
      not_fetched: '导出目录积压，网闸没有取走文件', disk_reserve: '导出目录所在磁盘已满',
      unwritable: '导出目录不能写入', site_unknown: '对方站点未登记', unanswered: '对方站点没有回应',
      no_echo: '每日自动测试没有回应',
    },
    cut_means: '通信中断期间双方各自独立运行。发往对方的消息已存好，恢复后按紧急程度自动补发，不丢不重。',
  },
  lost: {
    title: '确认 {site} 失联', what: '链路中断时，站点只是“通信中断”。用尽一切手段仍无人应答，才是失联。请逐项填写：',
    silent: '已 {t} 没有联系。', tried: '已试，无应答', lacking: '此处没有', note: '说明（可不填），例如：已派人前往',
    all: '每一项都要选，且至少试过一种', confirm: '确认失联',
    means: {
      phone: '电话、手机', satphone: '卫星电话', radio: '电台、集群对讲', shortwave: '短波', beidou: '北斗短报文',
      neighbour: '请邻近或上级站点代呼', messenger: '派人前往',
    },
    state: '失联', by: '{by} {at} 确认失联。', none_answered: '无应答：{means}', not_yet: '尚未确认失联',
    begin: '逐项确认失联…', end: '撤销失联', back: '● {at} 恢复联系（曾失联 {t}）',
    taken_back: '{at} {by} 撤销了失联（{t}）', heard_again: '{site} 恢复联系（曾失联 {t}）',
  },
  edits: {
    local: '本地修改', means: '本通话组属于其他站点。修改已在本站点生效，待所属站点确认。',
    state: { pending: '待所属站点确认', accepted: '已被接受', refused: '已被拒绝', withdrawn: '已撤回' },
    asks: '{site} 请求修改通话组“{group}”', change: '{field}：{from} → {to}', nothing: '与现在相同',
    note: '说明（可不填）', accept: '接受', refuse: '拒绝', withdraw: '撤回修改', seen: '结束',
    waits: '本站点先按此执行，等待 {site} 确认', overtaken: '{site} 已另行修改，本站点按其执行；此请求仍待确认',
    answered: '{site} {by} {at}',
  },
  lineage: lineageZh,
  degraded: lineageZh.degraded,
  notice: lineageZh.notice,
}

const lineageEn: typeof lineageZh = {
  degraded: {
    rehearsal: 'Rehearsal of a restore', twin_site: 'A copy of this site is running',
    twin_neighbour: 'A copy of another site is running', not_followed: 'Other sites refuse this server',
  },
  notice: {
    degraded_rehearsal: 'This copy has no sites, terminals or gateways. Go to the real site for duty.',
    degraded_twin_site: 'Tell operations now.',
    degraded_twin_neighbour: 'We talk to only one of the two. Tell operations now, and confirm what matters by telephone.',
    degraded_not_followed: 'Their messages and SOS alerts don’t come here. Tell operations now, and use the telephone.',
  },
  release: 'release {release} (cluster version {n})',
  unnamed: 'cluster version {n}',
  unknown: 'release not told yet',
  rivals: 'This site has a copy: we talk only to {followed}, and refuse {rivals}.',
  our_rivals: 'This site hears a copy of ours: {rivals}.',
  decide: 'An administrator checks, then runs on the server: guantong site follow {site} INCARNATION-TO-KEEP',
}

export const en: typeof zh = {
  nav: { sites: 'Sites' },
  sites: {
    how: 'Once an administrator has enrolled other sites, each link is shown here.',
    duty_room: '{site} duty room',
    title: 'Sites and links', live: 'heard live: {n} group | heard live: {n} groups', own: 'This site', number: 'site {n}',
    state: {
      reachable: 'reachable', forwarded: 'reachable through another', one_way: 'one way only', cut_off: 'cut off',
      expelled: 'cut out', not_tried: 'not tried', no_answer: 'no answer', thin: 'thin link only',
      by_files: 'by files only',
    },
    bearer: way.en.bearer,
    link_up: 'up for {t}', link_down: 'down for {t}', link_opening: 'opening', link_tried: 'tried',
    idle: 'nothing waiting',
    link_answered: 'has answered', link_idle: 'idle', by: 'by way of {via}', no_own: 'no link of its own from here',
    others: ', by nodes of others', one_way: ', without receipts', clear: ', unencrypted', no_link: 'no link',
    heard: 'last contact {at}', never: 'no contact yet', expelled: 'since {at}', waiting: '{n} waiting',
    settled: 'all delivered and acknowledged', stored: 'stored until there is a link',
    other_data: '{size} of other data waiting',
    through: 'through in about {t}',
    col: { bearer: 'Link', node: 'Our node', remote: 'Other end', rate: 'Rate' },
    totals: '{acked} acknowledged there, {taken} taken from there', on_the_way: '{n} forwarded for others',
    blocked: '{n} waiting for earlier items',
    one_way_means: 'It goes by a one-way directory. Where no receipts come back nobody here can tell what has arrived; '
      + 'it is written again a few times. What matters, confirm by telephone.',
    trouble: {
      not_fetched: 'files pile up: nobody takes them out of the directory',
      disk_reserve: 'the disk of the directory is full', unwritable: 'the directory cannot be written',
      site_unknown: 'the other site is not enrolled', unanswered: 'the other site does not answer',
      no_echo: 'the daily test gets no answer',
    },
    cut_means: 'Meanwhile each side goes on alone. Messages to it are stored and follow by precedence when it is back, '
      + 'none lost, none twice.',
  },
  lost: {
    title: 'Declare {site} lost',
    what: 'While links are down a site is only cut off. '
      + 'It is lost when it was tried by every means and nobody answers. Say for each:',
    silent: 'Silent for {t}.', tried: 'tried, no answer', lacking: 'not available',
    note: 'Note (optional), such as: somebody is on the way', all: 'Choose for each; one at least must be tried',
    confirm: 'Declare lost',
    means: {
      phone: 'Telephone', satphone: 'Satellite phone', radio: 'Radio', shortwave: 'Shortwave', beidou: 'Beidou message',
      neighbour: 'By a neighbour or the site above', messenger: 'Messenger',
    },
    state: 'lost', by: 'Declared lost by {by} at {at}.', none_answered: 'No answer by: {means}',
    not_yet: 'Not confirmed as lost', begin: 'Declare lost…', end: 'Withdraw',
    back: '● heard again at {at} (was lost for {t})', taken_back: 'taken back at {at} by {by} ({t})',
    heard_again: '{site} is heard again (was lost for {t})',
  },
  edits: {
    local: 'edited here', means: 'The group belongs to another site. The edit holds here until that site answers.',
    state: { pending: 'home site to confirm', accepted: 'accepted', refused: 'refused', withdrawn: 'withdrawn' },
    asks: '{site} asks to change the group "{group}"', change: '{field}: {from} → {to}', nothing: 'as it is now',
    note: 'a note (optional)', accept: 'Accept', refuse: 'Refuse', withdraw: 'Withdraw', seen: 'Close',
    waits: 'holds here; {site} is to confirm it',
    overtaken: '{site} has changed it meanwhile, and that holds here; the request stands', answered: '{site} {by} {at}',
  },
  lineage: lineageEn,
  degraded: lineageEn.degraded,
  notice: lineageEn.notice,
}
