// Texts of the dialog that invites phones.
export const zh = {
  invite: {
    title: '邀请手机', open_dialog: '邀请手机', whom: '邀请谁', team: '一支队伍', person: '一个登录账号', user: '人员',
    groups: '加入通话组', name: '队伍名称', uses: '人数上限', valid: '二维码有效期', lasts: '手机可使用',
    create: '生成二维码',
    hours: { h1: '1 小时', h24: '1 天', h72: '3 天', h168: '7 天' },
    days: { d1: '1 天', d7: '7 天', d30: '30 天', d0: '站点允许的最长时间' },
    book: '通讯录中的人（每人一码）', pick: '逐个选择人员', more_groups: '除原有通话组外，还加入（可不选）',
    book_hint: '每人一个码，只能用一次。扫码的手机就是通讯录中的这个人，不会多出一条记录。',
    team_hint: '拿到二维码的任何人都能在所选通话组收听、讲话，看到组内成员。',
    approve: '自报姓名的人须经值班员同意才能入组', part: '{title}（第 {n} 批，共 {of} 批）',
    copy: '复制链接', copied: '已复制 {whom} 的链接', picture: '保存图片', link: '链接', table: '导出链接表',
    browser: '用微信扫码的，请再选“在浏览器中打开”。', own: '仅限本人，{end} 前有效。',
    text: '发短信', text_sure: '给 {n} 人各发一条带个人链接的短信？发完之前请不要关闭此窗口，否则其余的不再发送。',
    texted: '{n} 条已交给短信网关。是否收到，以本人登记为准。',
    no_code: {
      invitation_taken: '已登记', invitation_over: '邀请已失效', user_disabled: '已删除或停用，没有个人码',
      right_missing: '有调度或管理权限，个人码须由安全管理员发放',
    },
    withdraw_too: '已移除。但 {whom} 的二维码仍然有效，此人可以再次扫码加入。同时撤销这个邀请？已登记的其他手机不受影响。',
    person_hint: '只给本人扫描：扫码的手机以此人身份登录，不需要密码。', code_of: '{whom} 的二维码',
    used_up: '名额已用完。需要时请再生成一个。', over: '这个二维码已失效。',
    local: '手机很可能打不开这个地址：它只在服务器本机有效。请管理员在配置中填写 console.announce 或 console.names。',
    step: {
      net: '手机连接本站点的网络', scan: '用手机相机扫描大二维码，在浏览器中打开', open: '点“开始使用”',
      name: '填写姓名，点“开始使用”',
    },
    trust: {
      title: '首次使用：先安装站点证书',
      how: '连上本站点的网络，扫描旁边的小二维码，按页面提示安装，再扫描下面的大二维码。也可以在浏览器中输入：',
      compare: '手机显示的证书指纹（SHA-256）必须是：',
    },
    type: '不能扫码时，在浏览器中输入：', used: '已登记 {n} / {of}，{end} 前有效', address: '手机打不开时，换一个地址',
    another: '再邀请', open: '可用的邀请', show: '显示二维码', withdraw: '撤销邀请',
    withdraw_sure: '撤销给 {whom} 的邀请？已登记的手机不受影响。', enrolled: '已登记的手机（{n}）',
    nobody: '还没有手机登记', since: '{at} 登记', until: '{at} 到期', revoke: '停用手机',
    revoke_sure: '停用 {whom} 的这部手机？它会立即退出，并删除手机里的内容。此人的号码、通话组和已报人数保留，可换手机登记。',
    lost: '手机已停用，尚未换新', again: '新手机二维码', revoke_owner: '移除此人',
    revoke_owner_sure: '移除 {whom}？此人的手机全部停用，并退出所有通话组，以后的撤离令和消息不再计入此人。'
      + '只是手机丢失的，请改用“停用手机”。',
  },
  vet: {
    waiting: '{n} 部手机等待核实', open: '核实', inside: '已在组内', outside: '尚未入组，收不到组内的撤离令',
    hint: '姓名和手机号都是对方自己填的。请拨打通讯录中的号码，或请熟人辨认。',
    claims: '自称是通讯录中的 {whom}', same: '是本人', other: '不是本人，但可入组', admit: '同意入组',
    vouch: '姓名属实', vouch_sure: '确认 {whom} 姓名属实？此后不再标注“自报”，可以进入开放组、查看组内历史、联系任何人。'
      + '通讯录中已有此人的，请改用“合并重复人员”。',
    double: '合并重复人员', which: '{whom} 与谁是同一个人？请选择要保留的那一条。', merge: '合并',
    merge_sure: '把 {from} 并入 {into}？前者的手机、账号、通话组和电话号码都归后者。合并不能撤销。',
  },
}

export const en: typeof zh = {
  invite: {
    title: 'Invite phones', open_dialog: 'Invite phones', whom: 'Whom to invite', team: 'A team', person: 'A log-in',
    user: 'Person', groups: 'Joins the groups', name: 'Name of the team', uses: 'Maximum people', valid: 'Code valid for',
    lasts: 'Phones may log in for', create: 'Create QR code',
    hours: { h1: '1 hour', h24: '1 day', h72: '3 days', h168: '7 days' },
    days: { d1: '1 day', d7: '7 days', d30: '30 days', d0: 'As long as the site allows' },
    book: 'People in the address book (a code each)', pick: 'Pick people', more_groups: 'Also joins (optional)',
    book_hint: 'Each code works once. The phone that scans it is that person, and the address book gets no second entry.',
    team_hint: 'Anybody with this code can listen and talk in these groups, and see their members.',
    approve: 'A dispatcher lets each self-named person in', part: '{title} (part {n} of {of})',
    copy: 'Copy the link', copied: 'The link of {whom} is copied', picture: 'Save a picture', link: 'Link',
    table: 'Save the links', browser: 'In WeChat, choose “Open in browser”.', own: 'For you alone, until {end}.',
    text: 'Text',
    text_sure: 'Text the link to {n} person? Closing this dialog stops the sending. | '
      + 'Text the link to {n} people? Closing this dialog stops the sending.',
    texted: '{n} text sent. Only an enrolment proves that a text arrived. | '
      + '{n} texts sent. Only an enrolment proves that a text arrived.',
    no_code: {
      invitation_taken: 'enrolled', invitation_over: 'the invitation has ended', user_disabled: 'deleted or disabled',
      right_missing: 'has rights, so only the security administrator sees the code',
    },
    withdraw_too: 'Removed. But this person can enrol again with the code of {whom}. Revoke that too? Other phones stay.',
    person_hint: 'For this person only: a phone that scans it logs in as this person, without a password.',
    code_of: 'QR code for {whom}', used_up: 'Everybody has enrolled. Make another code if you need one.',
    over: 'This code is no longer valid.',
    local: 'Phones can hardly open this address: it works on the server itself. '
      + 'An administrator sets console.announce or console.names in the configuration.',
    step: {
      net: "Connect the phone to the site's network",
      scan: "Scan the large code with the phone's camera and open it in the browser", open: 'Tap “Start”',
      name: 'Enter your name and tap “Start”',
    },
    trust: {
      title: "First time: install the site's certificate",
      how: "Join the site's network, scan the small code and follow the page. Then scan the large code below. "
        + 'Or type this into the browser:',
      compare: 'The phone must show this fingerprint (SHA-256):',
    },
    type: 'Without a camera, type this into the browser:', used: '{n} of {of} enrolled, valid until {end}',
    address: "Another address, if phones can't open this one", another: 'Invite others',
    open: 'Open invitations', show: 'Show the QR code', withdraw: 'Revoke',
    withdraw_sure: 'Revoke the invitation for {whom}? Phones that have enrolled stay.',
    enrolled: 'Enrolled phones ({n})', nobody: 'No phone has enrolled yet', since: 'since {at}', until: 'until {at}',
    revoke: 'Revoke phone', revoke_sure: 'Revoke this phone of {whom}? It is logged out at once, and deletes its data. '
      + 'Its owner keeps number, groups and head counts, and can enrol another phone.',
    lost: 'revoked, no new phone yet', again: 'Code for a new phone', revoke_owner: 'Remove person',
    revoke_owner_sure: 'Remove {whom}? Their phones are revoked, they leave all groups, and later orders and messages '
      + 'leave them out. If only the phone is lost, use “Revoke phone” instead.',
  },
  vet: {
    waiting: '{n} phone to verify | {n} phones to verify', open: 'Verify', inside: 'in the groups',
    outside: 'not in the groups, so their orders don’t reach it',
    hint: 'They typed the name and the mobile themselves. Call the number in the address book, or ask who knows them.',
    claims: 'claims to be {whom}', same: 'Confirm identity', other: 'Admit unverified', admit: 'Admit',
    vouch: 'Vouch for the name', vouch_sure: 'Vouch for {whom}? They can then join open groups, read their groups’ '
      + 'past and contact anybody. If they are in the address book already, merge the entries instead.',
    double: 'Merge duplicate', which: 'Who is the same person as {whom}? Pick the entry that stays.', merge: 'Merge',
    merge_sure: 'Merge {from} into {into}? Phones, log-ins, groups and numbers move over. This can’t be undone.',
  },
}
