// Texts of the dispatch page: groups, their folders, patches and orders.
export const zh = {
  nav: { dispatch: '一张图' },
  groups: {
    title: '通话组', only_mine: '只看正在收听的',
    none: '没有可用的通话组。请联系系统管理员新建通话组，或把您加入通话组。',
    select_hint: '单击选中为发话对象；双击只选此组', deselect: '不再对 {name} 讲话', aimed_at: '按住空格键，即对“{name}”讲话', live: '{names} 正在直播',
    listening: '收听中',
    listen: '收听', monitor: '静默监听', monitor_hint: '不计入在听人数', monitoring: '静默监听中',
    force_clear: '收回话权', joining: '正在加入…', not_listening: '未收听', me: '我在讲话',
    queue: '排队：', volume: '音量', silent: '静', side: '左右耳', left: '左', both: '双', right: '右',
    unheard: '{at} {name} 的话没有听全，请回问',
    listen_only: '只听', cut: '连接中断', cannot_hear: '听不到', island: '独立运行', end_emergency: '结束紧急呼叫',
    end_signal: '停止撤离信号',
  },
  kind: {
    talk: '通话组', broadcast: '广播组', temporary: '临时组', person: '人员', phone: '话机', terminal: '终端',
    gateway: '网关',
  },
  via: { console: '调度台', phone: '电话', outside: '外线' },
  folders: {
    search: '查找通话组：名称或号码', shelves: '显示哪些通话组', all: '全部', heard: '收听中', favourites: '收藏',
    favour: '收藏 {name}', found: '{n} 个通话组', not_found: '没有符合的通话组', others: '未收听', choose: '多选',
    chosen: '已选 {n} 个组', choose_all: '全选所列', listen: '收听', unlisten: '停止收听', message: '发消息',
    order: '撤离令', keep: '存为文件夹', name: '文件夹名称', remove: '删除文件夹',
    remove_sure: '删除文件夹“{name}”？其中的通话组不受影响。', unsaved: '收藏和文件夹没有保存：{why}',
    list_full: '名单只列出前 {n} 人，其余请逐组点名', people: '在组人员 {n}', unread: '未读消息 {n}',
    desk: '设为本席通话组', desk_groups: '席位通话组', desk_hint: '有人在此席位就席时，调度台自动收听这些通话组。',
    desk_saved: '已保存席位通话组（{n} 个）', desk_on: '已收听{name}的 {n} 个通话组', desk_none: '未设置',
    add_set: '加入{name}（{n} 个组）', ended: '通话组“{name}”已到期或被删除，不再是发话对象。',
    shut_out: '您已不在通话组“{name}”中，它不再是发话对象。',
  },
  patch: {
    begin: '派接', pick: '点选要派接的通话组', choose: '请点选要派接的通话组（至少两个）',
    what: '派接后各组互相听见，共用一个话权',
    partners: '所选通话组与其他站点共用：派接后，{sites} 将听到全部所选通话组的讲话。确定派接？',
    name_hint: '名称（可不填）', create: '派接这 {n} 个组', part: '拆除',
  },
  temporary: {
    begin: '临时组', title: '建立临时组', name: '名称', minutes: '有效时间（分钟）', who: '成员：人员，或整个通话组',
    create: '建立并选中', until: '至 {at}', dealt_with: '已另行联系',
    left_out: '{n} 人属于其他站点或只有手机号，不能加入“{name}”，收不到组内讲话和消息，请另行联系：',
  },
  move: {
    add: '加入', skipped: '{n} 人属于其他站点或只有手机号，不会加入。', sure: '把{who}加入“{to}”？',
    added: '已把{who}加入“{to}”', removed: '已把{who}移出“{from}”',
    moved: '已把{who}从“{from}”调到“{to}”',
  },
  order: {
    end_calls: '已发起的电话叫应不随之停止，请在“叫应”中另行结束。',
    begin: '下达撤离令', another: '再下达一道撤离令', give: '下达', text: '全体立即撤离', words: '撤离令内容',
    patched: '已派接，以下各组同时收到：{groups}',
    sure: '向{groups}的全体人员下达“{text}”。各方立即响撤离信号，正在进行的讲话会被打断。', end: '停止催促',
    end_sure: '还有 {n} 人未确认！结束后，各席位不再显示此名单，可在“录音”和值班日志中查看；'
      + '未确认的人仍会看到撤离令。确定结束？',
    end_all: '所有人均已确认。结束后，各席位不再显示此名单，可在“录音”和值班日志中查看。确定结束？', call: '呼叫',
    reached: '已联系上', reached_hint: '您已与对方通话，对方确认收到撤离令', confirmed: '已确认 {n} 人', never: '未确认',
    later: '结束后 {at} 签收', some: '{all} 人中 {n} 人未确认',
    how: { call_list: '叫应确认', key: '按键', message: '签收', word: '{by}联系确认', self: '本人确认' },
    waiting: '{all} 人中 {n} 人待确认', unconfirmed: '{all} 人中 {n} 人未确认，请逐一联系', absent: '下令时未在线',
    all: '全部 {all} 人已确认', unheard: '撤离信号未能播出，请立即口头下达', unwritten: '撤离令的文字未能发出',
    not_listening: '下令时未收听', call_all: '全部电话叫应', call_list: '查看叫应', uncallable: '不在本次叫应之内，请另行联系：{names}',
    sites_unreached: '{n} 个站点没有收到，见下方', more: '还有 {n} 人，显示更多',
    what: '正在组内的电台、电话和席位立即响撤离信号，在线的手机和席位收到文字；没有接入组内的话机不会振铃，请另行拨打。'
      + '各方按一次通话键（电话按 *）或签收消息即为确认；尚未确认的电话和电台，每半分钟在讲话间歇再响一次。'
      + '一分钟后列出未确认的人，下令时不在组内的成员也在内。',
  },
  ordered: {
    title: '给您的撤离令', by: '{by} {at} 下达 · {group}', confirm: '收到，正在撤离',
    from_backup: '这是服务器恢复前的撤离令。此后如收到过新的，以新的为准',
  },
}

export const en: typeof zh = {
  nav: { dispatch: 'Dispatch' },
  groups: {
    title: 'Talk groups', only_mine: 'Only those I hear',
    none: 'No talk group yet. Ask a system administrator to make one or to add you.',
    select_hint: 'Click to talk to it; double click to talk to it alone', deselect: 'Stop talking to {name}',
    aimed_at: 'The talk key now speaks to {name}', live: '{names} live',
    listening: 'Listening', listen: 'Listen', monitor_hint: 'You are not counted among those who hear',
    end_signal: 'Stop the signal', monitor: 'Monitor', monitoring: 'Monitored', force_clear: 'Force clear',
    joining: 'Joining…', not_listening: 'Not listening', me: 'I am talking', queue: 'Waiting:',
    volume: 'Volume', silent: 'off', side: 'Ear', left: 'L', both: 'LR', right: 'R', listen_only: 'listens only',
    unheard: '{at} {name} was not heard in full: ask again',
    cut: 'Link lost', cannot_hear: 'cannot hear', island: 'Island', end_emergency: 'End emergency',
  },
  kind: {
    talk: 'Talk group', broadcast: 'Broadcast', temporary: 'Temporary', person: 'Person', phone: 'Telephone',
    terminal: 'Terminal', gateway: 'Gateway',
  },
  via: { console: 'console', phone: 'telephone', outside: 'outside line' },
  folders: {
    search: 'Find a group by name or number', shelves: 'Which groups are shown', all: 'All', heard: 'Listening',
    favourites: 'Favourites', favour: 'Favourite {name}', found: '{n} groups', not_found: 'No group matches',
    others: 'Not listening', choose: 'Select', chosen: '{n} groups selected', choose_all: 'Select all shown',
    listen: 'Listen', unlisten: 'Stop listening', message: 'Message', order: 'Evacuation', keep: 'Save as folder',
    name: 'Folder name', remove: 'Delete folder',
    remove_sure: 'Delete the folder “{name}”? Its groups stay as they are.',
    unsaved: 'Favourites and folders are not saved: {why}',
    list_full: 'The list has the first {n} people only: call the roll of each group', people: 'People in the group {n}',
    unread: 'Unread messages {n}', desk: 'Make them this desk’s groups', desk_groups: 'Groups of the desk',
    desk_hint: 'The console listens to these groups when somebody sits down at the desk.',
    desk_saved: '{n} groups belong to the desk now', desk_on: 'Listening to the {n} groups of {name}',
    desk_none: 'None', add_set: 'Add {name} ({n} groups)',
    ended: 'The group “{name}” has expired or was deleted. You no longer talk there.',
    shut_out: 'You are no longer in the group “{name}”, and no longer talk there.',
  },
  patch: {
    partners: 'The groups are shared with other sites: once patched, {sites} hear all that is said in any of them. '
      + 'Patch them?',
    begin: 'Patch', pick: 'Choose groups to patch', choose: 'Choose the groups to patch (two or more)',
    what: 'Patched groups hear one another under one floor; that is not the same as talking to several.',
    name_hint: 'Name (optional)', create: 'Patch these {n}', part: 'Part',
  },
  move: {
    add: 'Add', skipped: '{n} are of other sites or have only a mobile, and won’t be added.',
    sure: 'Add {who} to {to}?', added: 'Added {who} to {to}', removed: 'Took {who} out of {from}',
    moved: 'Moved {who} from {from} to {to}',
  },
  temporary: {
    until: 'until {at}', dealt_with: 'Dealt with',
    left_out: '{n} people of other sites or with only a mobile can’t join {name}, and get nothing there. Reach them:',
    begin: 'Temporary', title: 'Make a temporary group', name: 'Name', minutes: 'Lasts (minutes)',
    who: 'Members: people or whole groups', create: 'Make and select',
  },
  order: {
    end_calls: ' Its call list goes on until you end it there.',
    call_all: 'Call them all', call_list: 'The call list', uncallable: 'Not on this call list: {names}',
    sites_unreached: '{n} sites don’t have it: see below', more: '{n} more',
    begin: 'Order to evacuate', another: 'Give another order', give: 'Give the order',
    text: 'Everybody evacuate at once', words: 'The order', patched: 'Patched: all of these get it: {groups}',
    sure: 'To everybody in {groups}: “{text}”. The signal sounds at once, and cuts off whoever talks.', end: 'End',
    end_sure: '{n} unconfirmed! The list then goes from every desk; '
      + 'the journal and the shift log keep it, and these people still see the order. End it?',
    end_all: 'All have confirmed. The list then goes from every desk; the journal and the shift log keep it. End it?',
    call: 'Call', reached: 'Reached', reached_hint: 'You have spoken with them, and they have confirmed',
    confirmed: '{n} have confirmed', never: 'not confirmed', later: 'signed at {at}, after the end',
    some: '{n} of {all} unconfirmed',
    how: { call_list: 'by the call list', key: 'by key', message: 'signed', word: 'told {by}', self: 'said so' },
    waiting: '{n} of {all} to confirm', unconfirmed: '{n} of {all} unconfirmed: reach each of them',
    absent: 'was not there', all: 'All {all} have confirmed', unheard: 'The signal did not sound: say it yourself, now',
    unwritten: 'It could not be sent in writing', not_listening: 'was not listening in the group',
    what: 'Radios, telephones and desks in the group sound the signal at once, and pages get it in writing. '
      + 'A telephone on the hook does not ring: call it. '
      + 'One press of the key (* on a telephone), or a signature, confirms it; '
      + 'after a minute those who have not are listed, members who were not there too.',
  },
  ordered: {
    title: 'Orders to you', by: 'given by {by} at {at} · {group}', confirm: 'Understood, leaving now',
    from_backup: 'This order is from before the server was restored. Follow any later one',
  },
}
