// Texts of the administration: objects, their fields, roles and account sheets.
export const zh = {
  nav: { admin: '管理' },
  admin: {
    reports: '报告规则', screens: '大屏', users: '用户', units: '人员与终端', groups: '通话组', extensions: '话机',
    positions: '席位', members: '组成员', import: '批量导入', one_users: '用户', one_units: '人员或终端',
    one_groups: '通话组', one_extensions: '话机', one_positions: '席位', new: '新建{what}', change: '修改{what}',
    radio_stays: '电台不会因此停用，请在电台系统中遥毙',
    none: '还没有', no_members: '本组还没有成员，请在上方查找并加入', counts: '{u} 个人员与终端 · {g} 个通话组',
    confirm_delete: '确定删除“{what}”？', password_new: '留空则由系统生成', password_keep: '留空则不改',
    open_to_all: '本组是开放组：不是成员或被移除的人仍可收听和讲话。要限制，请在“通话组”中取消“开放”。',
    members_n: '{n} 个成员', members_add: '加入 {n} 人', may_talk: '可讲话',
  },
  sheets: {
    waiting: '打印账号单 {n} 张', once: '请打印并核对，再点“已打印，销毁”：此后谁也无法再查看这些密码。',
    forget: '已打印，销毁', sure: '账号单都已打印并核对？销毁后谁也无法再查看这些密码。',
    made: '已生成密码，请在“打印账号单”中查看', address: '网址', password: '初始密码', sip_server: 'SIP 服务器',
    sip_user: 'SIP 账号', sip_secret: 'SIP 密码', user_help: '首次登录须修改密码。请勿转借他人。',
    phone_help: '拨通话组号码即加入收听；按 * 键申请讲话，听到提示音后讲，讲完按 # 键。',
  },
  field: {
    number: '号码', name: '名称', user_name: '登录名', unit: '人员 / 终端', roles: '角色', totp: '动态口令',
    disabled: '停用', must_change: '下次登录须改密码', password: '密码', kind: '类型', org: '单位', revoked: '已注销',
    priority: '优先级（0–7，数字越大越优先）', precedence: '紧急程度', talk_limit: '讲话时限（秒，0 为默认）',
    open: '开放（任何人可加入）', duty: '职务', mobiles: '手机', mobiles_all: '手机或其他电话（多个用“、”分开）',
    org_path: '单位（各级用“/”分开，如 某县应急管理局/指挥中心）', username: '话机账号',
    class: '外线权限（留空则不能打外线）', vad: '声控发话（不用 * 和 # 键）', phones: '席位话机（来话同时振铃）',
    duty_phone: '值班电话', overflow: '无人接听转至席位', occupant: '在席', talk: '讲话权',
  },
  role: {
    dispatcher: '调度员', commander: '指挥员', operator: '运维', auditor: '审阅', unit: '终端用户',
    system_admin: '系统管理员', security_admin: '安全管理员', audit_admin: '审计管理员',
  },
}

export const en: typeof zh = {
  nav: { admin: 'Admin' },
  admin: {
    reports: 'Report rules', screens: 'Screens', users: 'Users', units: 'Units', groups: 'Groups',
    extensions: 'Extensions', positions: 'Positions', members: 'Members', import: 'Import', one_users: 'user',
    one_units: 'unit', one_groups: 'group', one_extensions: 'extension', one_positions: 'position', new: 'New {what}',
    change: 'Change {what}', no_members: 'No members yet. Find them above and add them', none: 'None yet',
    counts: '{u} units · {g} groups', confirm_delete: 'Delete “{what}”?', password_new: 'empty: the server makes one',
    radio_stays: 'This does not stop a radio: bar it in its own system',
    open_to_all: 'This group is open: people who are no members, or were removed, can still listen and talk.',
    password_keep: 'empty: unchanged', members_n: '{n} members', members_add: 'Add {n}', may_talk: 'may talk',
  },
  sheets: {
    waiting: 'Print {n} sheets',
    once: 'Print the sheets and look them over, then destroy them here: nobody can see these passwords afterwards.',
    forget: 'Printed: destroy',
    sure: 'Are all sheets printed and looked over? Nobody can see these passwords afterwards.',
    made: 'A password was made: see “Print sheets”', address: 'Address', password: 'First password',
    sip_server: 'SIP server', sip_user: 'SIP user', sip_secret: 'SIP password',
    user_help: 'The password must be changed at the first log-in. Do not lend it.',
    phone_help: 'Dial a group’s number to listen; press * to ask for the floor, talk after the tone, '
      + 'press # when done.',
  },
  field: {
    number: 'Number', name: 'Name', user_name: 'User name', unit: 'Unit', roles: 'Roles', totp: 'One-time codes',
    disabled: 'Disabled', must_change: 'Must change password at log-in', password: 'Password', kind: 'Kind',
    org: 'Organisation', revoked: 'Revoked', priority: 'Priority (0–7, higher first)', precedence: 'Precedence',
    talk_limit: 'Talk limit (s, 0: default)', open: 'Open (anyone may join)', duty: 'Duty', mobiles: 'Mobile',
    mobiles_all: 'Telephone numbers (with a comma between them)', org_path: 'Organisation (with / between its levels)',
    username: 'SIP user', class: 'Class of service (empty: no outside calls)', vad: 'Voice activation (no * and #)',
    phones: 'Telephones of the position (ring together)', duty_phone: 'Duty phone', overflow: 'Overflow to position',
    occupant: 'Occupant', talk: 'May talk',
  },
  role: {
    dispatcher: 'Dispatcher', commander: 'Commander', operator: 'Operator', auditor: 'Auditor', unit: 'Unit',
    system_admin: 'System administrator', security_admin: 'Security administrator', audit_admin: 'Audit administrator',
  },
}
