// Why a person or a site isn't reached, and what to do instead (fusion/notify/delivery).
export const zh = {
  reason: {
    offline: '不在线', only_mobile: '只有手机号，收不到消息', only_telephone: '只有话机，看不到文字', only_radio: '只有电台或卫星终端，没有回执',
    no_device: '没有账号，也没有登记电话', vacant: '席位无人值守', revoked: '已停用', deleted: '号码已删除，不知道还有谁没收到', no_members: '组内没有其他人',
    not_opened: '页面在线，但至今没有查看', not_signed: '该站点还没有人签收',
    no_receipt: '对方站点至今没有回执', other_site: '属于其他站点，本站不会呼叫', no_report: '已发出，但至今没有送达回执',
    not_shared: '属于其他站点，该站点没有这个通话组',
    ended_there: '该站点已停发、解除或改发此预警', not_published: '该渠道没有发布此预警',
    no_answer: '短信或电话没有接通', not_warned: '预警未见送达', missing: '找不到或联系不上', expired: '有效期已过', link_down: '通信中断，恢复后自动补发',
    not_enrolled: '未与本站互相登记，不会送到', not_sent: '没有发往该站点，不会补发', store_full: '存储已满，不会补发',
    old_release: '对方可能是旧版本，看不到',
  } as Record<string, string>,
  advice: {
    call: '请打电话通知', radio: '请用电台或卫星电话呼叫', in_person: '请托人转告或派人通知；有电台的请用电台呼叫', call_site: '请电话通知该站点值班室',
    report_by_phone: '请电话报告', check_plan: '请另行处理，并核对预案和通讯录', see_warning: '请在“预警”页查看原因，并电话联系',
  } as Record<string, string>,
  site: (n: number) => `站点 ${n}`,
  withPeople: (name: string, n: number) => `${name}（${n} 人）`,
  sites: '其他站点（按站点计）',
  endOrder: (n: number) => `撤离令没有送到 ${n} 个站点！结束后，各席位不再显示此名单。确定结束？`,
  log: {
    kind: '未送达', more: (n: number) => `另有 ${n} 个`,
    of: { order: '撤离令', warning: '预警', call_list: '叫应', step: '预案步骤' } as Record<string, string>,
  },
  order: {
    from: (site: string) => `${site}下达。这里是本站人员的名单，确认情况会回传。`, unheard: '未听到撤离信号',
    hungUp: (name: string) => `${name}已挂断，听不到组内讲话。如果还没告知内容，请打电话。`,
    onLine: (names: string) => `手机已接通，请对组讲话告知撤离令：${names}`, ringing: (names: string) => `正在自动呼叫手机：${names}`,
    signalOnly: (names: string) => `${names}只确认了撤离信号，未必知道撤离令内容，请用话音再说一遍。`,
    endOwnList: '只结束本站的名单，不撤销撤离令。', beyondList: (n: number) => `其中 ${n} 人不在下令时的名单上`,
    unrecorded: '尚未记录：名单只在这台服务器的内存里，恢复后自动补记；关机或断电会丢失。请口头下达、电话通知其他站点，并笔录。',
    lost: (at: string, text: string) => `${at} 的撤离令“${text}”没有记录下来，确认名单已看不到。请重新下达。`,
  },
  gaps: {
    title: '共享通话组中互相到不了的站点',
    how: '一个站点的消息、撤离令和录音只发给与它互相登记的站点，通话组的所属站点不转发。请管理员让这些站点互相登记；在此之前，请电话转告。',
    own: (names: string) => `本站发出的到不了：${names}`,
    other: (from: string, names: string) => `${from}发出的到不了：${names}`,
    unknown: (from: string, names: string) => `${from}还没有答复是否到得了（通信中断，或版本较旧）：${names}`,
    chip: (n: number) => `到不了 ${n} 个站点`,
  },
}

export const en: typeof zh = {
  reason: {
    offline: 'offline', only_mobile: 'has only a mobile, which gets no messages', only_telephone: 'has only a telephone, which shows no text',
    only_radio: 'has only a radio or a satellite handset, and no receipt has come', other_site: 'at another site, and not called from here', no_device: 'has no account and no telephone number',
    vacant: 'nobody sits there', revoked: 'revoked', deleted: 'deleted, so it is unknown who is missing',
    not_shared: 'at another site, which doesn’t have this group',
    not_opened: 'the page is connected, but it has not been read',
    not_signed: 'nobody at that site has signed',
    no_receipt: 'no receipt has come from the other site', no_report: 'sent, but no delivery report has come',
    no_members: 'nobody else is in the group', no_answer: 'no text or call got through', missing: 'not found or not reached',
    ended_there: 'the site has stopped, lifted or replaced the warning', not_published: 'has not published the warning',
    not_warned: 'the warning has not got through', expired: 'its lifetime is over', link_down: 'link down; it goes when the link is back',
    not_enrolled: 'not enrolled here, so it will never get this', not_sent: 'not sent to this site, and it will not be',
    store_full: 'the store was full; it will not be sent', old_release: 'its release may be too old to show this',
  },
  advice: {
    call: 'Telephone them', radio: 'Call them by radio or satellite telephone', in_person: 'Have somebody tell them',
    call_site: 'Telephone its duty room', report_by_phone: 'Report by telephone',
    check_plan: 'See to it yourself, and check the plan and the address book',
    see_warning: 'See the page Warnings for the cause, and telephone',
  },
  site: (n) => `Site ${n}`,
  withPeople: (name, n) => `${name} (${n} people)`,
  sites: 'Other sites',
  endOrder: (n) => `The order has not reached ${n} sites. After its end no desk shows this list. End it?`,
  log: {
    kind: 'Not reached', more: (n) => `${n} more`,
    of: { order: 'Order', warning: 'Warning', call_list: 'Call list', step: 'Step of a plan' },
  },
  order: {
    from: (site) => `Given by ${site}. This list has our own people, and that site is told who confirms.`,
    unheard: 'has not heard the signal', endOwnList: 'This ends only our list, not the order. ',
    hungUp: (name) => `${name} has hung up. Telephone if you haven't said the text yet.`,
    onLine: (names) => `On the line, so say the order in the group: ${names}`, ringing: (names) => `Ringing: ${names}`,
    signalOnly: (names) => `${names} confirmed only the signal, and may not have the text. Say it by voice.`,
    beyondList: (n) => `${n} of them were not on the list when the order was given`,
    unrecorded: 'Not recorded yet: only this server’s memory has the list. It is stored when the record works again, and is lost '
      + 'if the server is stopped. Say the order yourself, telephone other sites, and take notes.',
    lost: (at, text) => `The order “${text}” of ${at} was not recorded, and its list is gone. Give it again.`,
  },
  gaps: {
    title: 'Sites that do not reach each other in shared groups',
    how: 'A site sends messages, orders and recordings only to the sites that it has enrolled, and the home site passes nothing on. '
      + 'Have these sites enrolled with each other. Until then, telephone.',
    own: (names) => `This site does not reach: ${names}`,
    other: (from, names) => `${from} does not reach: ${names}`,
    unknown: (from, names) => `${from} has not said yet (link down, or an older release) whether it reaches: ${names}`,
    chip: (n) => `${n} sites not reached`,
  },
}
