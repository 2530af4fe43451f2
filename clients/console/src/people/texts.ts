// Texts of the address book, and of presence.
export const zh = {
  nav: { people: '通讯录' },
  people: {
    half_saved: '人员已保存，但手机、职务等没有保存：{why}',
    find: '姓名、首字母、号码、手机、电台号、职务或单位', all: '全部', none: '没有找到',
    empty: '通讯录还是空的。管理员可在“管理”中批量导入，或逐人填写手机和职务。', shown: '{n} 人',
    only_online: '只看在线', name: '姓名', duty: '职务', org: '单位', state: '状态', reach: '联系', call: '呼叫',
    call_hint: '在其调度台和电话上振铃', no_ring: '调度台和电话都不在线', write: '写消息', mobile: '拨打 {number}',
    no_out: '您没有拨打外线的权限', export: '导出通讯录', online: '在线', last: '最后在线 {t}', heard: '最后听到 {t}',
    unknown_here: '其他站点人员，本站不知是否在线',
    more_rows: '还有 {n} 人，显示更多',
    give_id: '分配人员编号', give_id_hint: '可以登录手机、加入通话组，不占用号码；电话和电台不能拨打',
    never: '从未上线', in_book: '仅在通讯录', give_number: '分配号码', count: '{n} / {all} 人在线',
    count_elsewhere: '外站 {n}', other_sites: '其他站点', own_site: '本站全部',
    count_short: '{n}/{all}', tree: '人员', no_org: '未填单位', trying_mobile: '{name}的设备没有接通，改拨手机 {number}',
    by_call: '正在单呼{name}。接通后直接讲话，不要按空格键。', unanswered: '{name}没有接听，可再拨其手机 {number}',
    find_member: '查找本组成员', already: '已是本组成员：{names}',
    activity: { standby: '待命', en_route: '出动', on_scene: '到场', needs_support: '需要支援' },
    pair: '对讲 {name}', others: '未在组内收听 {n} 人', mobile_only: '终端不在线 请拨打手机', mobile_unknown: '终端不在线 没有手机号',
    app_only: '应用在线 不能单呼',
    elsewhere: '其他站点人员，请在组内呼叫或致电其站点',
    via: {
      console: '调度台', mobile: '手机', phone: '电话', radio: '电台',
      terminal: '野外终端', outside: '外线', site: '其他站点',
    },
    report: '已应答点名，请在组内报到', reported: '已应答点名',
    number: {
      bad: '号码须为 {site} 开头的 {digits} 位数，如 {free}（可用）', taken: '这个号码已有人使用，可用 {free}',
      free: '{free} 可用',
    },
    whom: { nobody: '本组没有固定成员，请选择要点名的人员。', others: '加入其他人员' },
    step: {
      objects: '第 1 步，由您（系统管理员）完成：导入人员、通讯录、话机和通话组。'
        + '第 2 步：安全管理员用同一个文件导入登录名。',
      users: '第 2 步，由您（安全管理员）完成：为已导入的人员建立登录名。'
        + '第 1 步（人员、通讯录、话机和通话组）由系统管理员用同一个文件完成。',
      done: '已导入。', left_user: '还有 {n} 个登录名：请安全管理员用同一个文件导入。',
      left_unit: '{n} 行中人员、通讯录、话机或通话组的改动未导入：由系统管理员完成。',
    },
  },
}

export const en: typeof zh = {
  nav: { people: 'People' },
  people: {
    half_saved: 'The person is saved, but not the mobile, duty and other details: {why}',
    find: 'Name, initials, number, mobile, radio, duty or organisation', all: 'All', none: 'Nobody found',
    empty: 'The address book is empty. An administrator imports people, or fills in their mobile numbers and duties.',
    shown: '{n} person | {n} people',
    only_online: 'Online only', name: 'Name', duty: 'Duty', org: 'Organisation', state: 'Status',
    reach: 'Contact', call: 'Call', call_hint: 'Rings at the console and the telephone',
    no_ring: 'No console or telephone is online', write: 'Message', mobile: 'Dial {number}',
    no_out: 'You may not call outside', export: 'Export', online: 'Online', last: 'Last online {t}',
    more_rows: 'Show more ({n} left)',
    give_id: 'Assign an ID', give_id_hint: 'For a phone and groups. It takes no number, so nobody can dial it',
    heard: 'Last heard {t}', never: 'Never online', in_book: 'In the address book only', give_number: 'Assign a number',
    count_elsewhere: '{n} elsewhere', other_sites: 'Other sites', own_site: 'All of this site',
    count: '{n} / {all} online', count_short: '{n}/{all}', tree: 'People', no_org: 'No organisation',
    trying_mobile: '{name} doesn’t answer. Dialling the mobile, {number}', pair: 'With {name}',
    unknown_here: 'At another site: not known here',
    by_call: 'Calling {name}. Speak without the talk key.',
    unanswered: '{name} didn’t answer. Their mobile is {number}',
    find_member: 'Find a member', already: 'Members already: {names}',
    activity: { standby: 'Standby', en_route: 'En route', on_scene: 'On scene', needs_support: 'Needs support' },
    others: '{n} not listening', mobile_only: 'The device is offline: call the mobile',
    mobile_unknown: 'The device is offline; no mobile number',
    app_only: 'Online by an app, which takes no calls',
    elsewhere: 'At another site: talk in the group, or call that site',
    via: {
      console: 'console', phone: 'telephone', radio: 'radio',
      terminal: 'field terminal', outside: 'outside', site: 'another site', mobile: 'smartphone',
    },
    report: 'You answered the roll-call: report in the group', reported: 'You answered the roll-call',
    number: {
      bad: 'A number begins with {site} and has {digits} digits, such as {free} (free)',
      taken: 'Somebody has this number; {free} is free', free: '{free} is free',
    },
    whom: { nobody: 'This group has no members of its own: choose people.', others: 'Call others, too' },
    step: {
      objects: 'You import people, address book, telephones and groups. The security administrator then imports the '
        + 'log-ins from the same file.',
      users: 'You import the log-ins, after the system administrator has imported the people from the same file.',
      done: 'Imported.', left_user: 'Log-ins left for the security administrator to import from the same file: {n}.',
      left_unit: 'Rows with changed people, telephones or groups, left for the system administrator: {n}.',
    },
  },
}
