//! The intrinsic functions, sorted by name.

use super::row::{Intrinsic, rows};

/// The generic functions of the standard, and the extensions that are not just specific names for a standard function.
pub(super) const GENERIC_FUNCTIONS: &[Intrinsic] = rows! {
    Elemental abs(a) = Magnitude;
    Elemental achar(i [kind]): Character;
    Elemental acos(x);
    Elemental acosd(x);
    Elemental acosh(x);
    Elemental acospi(x);
    Elemental adjustl(string): Character;
    Elemental adjustr(string): Character;
    Elemental aimag(z): Other;
    Elemental aint(a [kind]);
    Transformational all(mask [dim]): Logical -> Reduction;
    Inquiry allocated(array): Logical;
    Elemental amax0(a1, a2): Real;
    Elemental amin0(a1, a2): Real;
    Elemental and(i, j);
    Elemental anint(a [kind]);
    Transformational any(mask [dim]): Logical -> Reduction;
    Elemental asin(x);
    Elemental asind(x);
    Elemental asinh(x);
    Elemental asinpi(x);
    Inquiry associated(pointer [target]): Logical;
    Elemental atan(y [x]);
    Elemental atan2(y, x);
    Elemental atan2d(y, x);
    Elemental atan2pi(y, x);
    Elemental atand(y [x]);
    Elemental atanh(x);
    Elemental atanpi(y [x]);
    Elemental bessel_j0(x);
    Elemental bessel_j1(x);
    Elemental bessel_jn(n, x): Other -> Sequence;
    Elemental bessel_y0(x);
    Elemental bessel_y1(x);
    Elemental bessel_yn(n, x): Other -> Sequence;
    Elemental bge(i, j): Logical;
    Elemental bgt(i, j): Logical;
    TypeInquiry bit_size(i);
    Elemental ble(i, j): Logical;
    Elemental blt(i, j): Logical;
    Elemental btest(i, pos): Logical;
    Inquiry c_sizeof(x): Other;
    Elemental ceiling(a [kind]): Integer = Integer;
    Elemental char(i [kind]): Character;
    Elemental cmplx(x [y, kind]): Other;
    Transformational command_argument_count(): Integer;
    Elemental complex(x, y): Other;
    Elemental conjg(z);
    Elemental cos(x);
    Elemental cosd(x);
    Elemental cosh(x);
    Inquiry coshape(coarray [kind]): Integer -> Unknown;
    Elemental cospi(x);
    Elemental cotan(x);
    Elemental cotand(x);
    Transformational count(mask [dim, kind]): Integer -> Reduction;
    Transformational cshift(array, shift [dim]) -> Shifted;
    Elemental dble(a): Double;
    TypeInquiry digits(x): Integer;
    Elemental dim(x, y) = PositiveDifference;
    Transformational dot_product(vector_a, vector_b) -> VectorProduct;
    Elemental dprod(x, y): Double;
    Impure dsecnds(t);
    Elemental dshiftl(i, j, shift);
    Elemental dshiftr(i, j, shift);
    Impure dtime(values: out): Real;
    Transformational eoshift(array, shift [boundary, dim]) -> Shifted;
    TypeInquiry epsilon(x);
    Elemental erf(x);
    Elemental erfc(x);
    Elemental erfc_scaled(x);
    Impure etime(values: out): Real;
    Elemental exp(x);
    Elemental exponent(x): Integer;
    TypeInquiry extends_type_of(a, mold): Logical;
    Transformational failed_images([team, kind]): Integer -> Unknown;
    Impure fdate(): Character;
    Transformational findloc(array, value [dim, mask, kind, back]): Integer -> Location;
    Elemental floor(a [kind]): Integer = Integer;
    Elemental fraction(x);
    Elemental gamma(x);
    Transformational get_team([level]): Other;
    Impure getcwd(c: out): Integer;
    Impure getgid(): Integer;
    Impure getpid(): Integer;
    Impure getuid(): Integer;
    TypeInquiry huge(x);
    Elemental hypot(x, y);
    Elemental iachar(c [kind]): Integer;
    Transformational iall(array [dim, mask]) -> Reduction;
    Elemental iand(i, j) = And;
    Transformational iany(array [dim, mask]) -> Reduction;
    Impure iargc(): Integer;
    Elemental ibclr(i, pos) = Bits;
    Elemental ibits(i, pos, len) = Bits;
    Elemental ibset(i, pos) = Bits;
    Elemental ichar(c [kind]): Integer;
    Elemental ieor(i, j) = ExclusiveOr;
    Impure ierrno(): Integer;
    Inquiry image_index(coarray, sub [team]): Integer;
    Elemental image_status(image [team]): Integer;
    Elemental index(string, substring [back, kind]): Integer;
    Elemental int(a [kind]): Integer = Integer;
    Elemental int2(a): Other;
    Elemental int8(a): Other;
    Elemental ior(i, j) = Or;
    Transformational iparity(array [dim, mask]) -> Reduction;
    Impure irand([i]): Integer;
    Inquiry is_contiguous(array): Logical;
    Elemental is_iostat_end(i): Logical;
    Elemental is_iostat_eor(i): Logical;
    Elemental ishft(i, shift) = Bits;
    Elemental ishftc(i, shift [size]);
    Elemental isnan(x): Logical;
    TypeInquiry kind(x): Integer = Kind;
    Inquiry lbound(array [dim, kind]): Integer -> Bounds = LowerBound;
    Inquiry lcobound(coarray [dim, kind]): Integer -> Unknown;
    Elemental leadz(i): Integer = Bits;
    TypeInquiry len(string [kind]): Integer = Length;
    Elemental len_trim(string [kind]): Integer;
    Elemental lge(string_a, string_b): Logical;
    Elemental lgt(string_a, string_b): Logical;
    Elemental lle(string_a, string_b): Logical;
    Elemental llt(string_a, string_b): Logical;
    Inquiry loc(x): Other;
    Elemental log(x);
    Elemental log10(x);
    Elemental log_gamma(x);
    Elemental logical(l [kind]): Logical;
    Elemental lshift(i, shift) = Bits;
    Impure malloc(size): Other;
    Elemental maskl(i [kind]): Integer;
    Elemental maskr(i [kind]): Integer;
    Transformational matmul(matrix_a, matrix_b) -> MatrixProduct;
    Elemental max(a1, a2) = Maximum;
    Elemental max1(a1, a2): Integer;
    TypeInquiry maxexponent(x): Integer;
    Transformational maxloc(array [dim, mask, kind, back]): Integer -> Location;
    Transformational maxval(array [dim, mask]) -> Reduction = LargestElement;
    Impure mclock(): Integer;
    Impure mclock8(): Other;
    Elemental merge(tsource, fsource, mask) = Choice;
    Elemental merge_bits(i, j, mask);
    Elemental min(a1, a2) = Minimum;
    Elemental min1(a1, a2): Integer;
    TypeInquiry minexponent(x): Integer;
    Transformational minloc(array [dim, mask, kind, back]): Integer -> Location;
    Transformational minval(array [dim, mask]) -> Reduction = SmallestElement;
    Elemental mod(a, p) = Remainder;
    Elemental modulo(a, p) = Modulo;
    Elemental nearest(x, s);
    TypeInquiry new_line(a): Character;
    Elemental next(a [stat: out]);
    Elemental nint(a [kind]): Integer = Integer;
    Transformational norm2(x [dim]) -> Reduction;
    Elemental not(i) = Bits;
    Transformational null([mold]): Other -> Disassociated;
    Transformational num_images([team]): Integer;
    Elemental or(i, j);
    Elemental out_of_range(x, mold [round]): Logical;
    Transformational pack(array, mask [vector]) -> Packed;
    Transformational parity(mask [dim]): Logical -> Reduction;
    Elemental popcnt(i): Integer = Bits;
    Elemental poppar(i): Integer;
    TypeInquiry precision(x): Integer;
    Inquiry present(a): Logical;
    Elemental previous(a [stat: out]);
    Transformational product(array [dim, mask]) -> Reduction = Product;
    Elemental qext(a): Other;
    Elemental qfloat(a): Other;
    TypeInquiry radix(x): Integer;
    Impure ran(i: inout): Real;
    Impure rand([i]): Real;
    TypeInquiry range(x): Integer;
    Inquiry rank(a): Integer;
    Elemental real(a [kind]): Real;
    Transformational reduce(array, operation [dim, mask, identity, ordered]) -> Reduction;
    Transformational repeat(string, ncopies): Character;
    Transformational reshape(source, shape [pad, order]) -> Reshaped;
    Elemental rrspacing(x);
    Elemental rshift(i, shift) = Bits;
    TypeInquiry same_type_as(a, b): Logical;
    Elemental scale(x, i);
    Elemental scan(string, set [back, kind]): Integer;
    Impure secnds(x);
    Impure second(): Real;
    Transformational selected_char_kind(name): Integer;
    Transformational selected_int_kind(r): Integer = IntegerKind;
    Transformational selected_logical_kind(bits): Integer;
    Transformational selected_real_kind([p, r, radix]): Integer = RealKind;
    Elemental set_exponent(x, i);
    Inquiry shape(source [kind]): Integer -> Bounds;
    Elemental shifta(i, shift) = Bits;
    Elemental shiftl(i, shift) = Bits;
    Elemental shiftr(i, shift) = Bits;
    Elemental sign(a, b) = Sign;
    Elemental sin(x);
    Elemental sind(x);
    Elemental sinh(x);
    Elemental sinpi(x);
    Inquiry size(array [dim, kind]): Integer = Extent;
    Inquiry sizeof(x): Other;
    Elemental spacing(x);
    Transformational spread(source, dim, ncopies) -> Spread;
    Elemental sqrt(x);
    Transformational stopped_images([team, kind]): Integer -> Unknown;
    Inquiry storage_size(a [kind]): Integer;
    Transformational sum(array [dim, mask]) -> Reduction = Sum;
    Elemental tan(x);
    Elemental tand(x);
    Elemental tanh(x);
    Elemental tanpi(x);
    Transformational team_number([team]): Integer;
    Transformational this_image([coarray, dim, team]): Integer -> Unknown;
    Impure time(): Integer;
    Impure time8(): Other;
    TypeInquiry tiny(x);
    Elemental trailz(i): Integer = Bits;
    Transformational transfer(source, mold [size]): Other -> Transferred;
    Transformational transpose(matrix) -> Transposed;
    Transformational trim(string): Character;
    Inquiry ubound(array [dim, kind]): Integer -> Bounds = UpperBound;
    Inquiry ucobound(coarray [dim, kind]): Integer -> Unknown;
    Transformational unpack(vector, mask, field) -> Unpacked;
    Elemental verify(string, set [back, kind]): Integer;
    Elemental xor(i, j);
};

/// The functions of ISO_C_BINDING (clause 18.2.3) that are recognised by name. They do not read the value of their
/// argument, and Fortran 2008 classifies them as inquiry functions.
pub(super) const MODULE_FUNCTIONS: &[Intrinsic] = rows! {
    Inquiry c_funloc(x): Other;
    Inquiry c_loc(x): Other;
};

/// The specific names with their generic functions: those of Fortran 77 (table 16.2), and compiler extensions for
/// further kinds. AMAX0, AMIN0, MAX1 and MIN1 are not listed, because they convert their result.
#[rustfmt::skip]
pub(super) const SPECIFIC_NAMES: &[(&str, &str)] = &[
    ("algama", "log_gamma"), ("alog", "log"), ("alog10", "log10"), ("amax1", "max"), ("amin1", "min"), ("amod", "mod"),
    ("besj0", "bessel_j0"), ("besj1", "bessel_j1"), ("besjn", "bessel_jn"), ("besy0", "bessel_y0"),
    ("besy1", "bessel_y1"), ("besyn", "bessel_yn"), ("cabs", "abs"), ("ccos", "cos"), ("cdabs", "abs"),
    ("cdcos", "cos"), ("cdexp", "exp"), ("cdlog", "log"), ("cdsin", "sin"), ("cdsqrt", "sqrt"), ("cexp", "exp"),
    ("clog", "log"), ("cqabs", "abs"), ("csin", "sin"), ("csqrt", "sqrt"), ("dabs", "abs"), ("dacos", "acos"),
    ("dacosd", "acosd"), ("dacosh", "acosh"), ("dasin", "asin"), ("dasind", "asind"), ("dasinh", "asinh"),
    ("datan", "atan"), ("datan2", "atan2"), ("datan2d", "atan2d"), ("datand", "atand"), ("datanh", "atanh"),
    ("dbesj0", "bessel_j0"), ("dbesj1", "bessel_j1"), ("dbesjn", "bessel_jn"), ("dbesy0", "bessel_y0"),
    ("dbesy1", "bessel_y1"), ("dbesyn", "bessel_yn"), ("dcmplx", "cmplx"), ("dconjg", "conjg"), ("dcos", "cos"),
    ("dcosd", "cosd"), ("dcosh", "cosh"), ("dcotan", "cotan"), ("dcotand", "cotand"), ("ddim", "dim"), ("derf", "erf"),
    ("derfc", "erfc"), ("dexp", "exp"), ("dfloat", "dble"), ("dfloti", "dble"), ("dflotj", "dble"), ("dgamma", "gamma"),
    ("dimag", "aimag"), ("dint", "aint"), ("dlgama", "log_gamma"), ("dlog", "log"), ("dlog10", "log10"),
    ("dmax1", "max"), ("dmin1", "min"), ("dmod", "mod"), ("dnint", "anint"), ("dreal", "real"), ("dsign", "sign"),
    ("dsin", "sin"), ("dsind", "sind"), ("dsinh", "sinh"), ("dsqrt", "sqrt"), ("dtan", "tan"), ("dtand", "tand"),
    ("dtanh", "tanh"), ("float", "real"), ("floati", "real"), ("floatj", "real"), ("iabs", "abs"), ("idim", "dim"),
    ("idint", "int"), ("idnint", "nint"), ("ifix", "int"), ("iiabs", "abs"), ("iint", "int"), ("imag", "aimag"),
    ("imagpart", "aimag"), ("imax0", "max"), ("imin0", "min"), ("imod", "mod"), ("iqint", "int"), ("isign", "sign"),
    ("jiabs", "abs"), ("jint", "int"), ("jmax0", "max"), ("jmin0", "min"), ("jmod", "mod"), ("lnblnk", "len_trim"),
    ("max0", "max"), ("min0", "min"), ("qabs", "abs"), ("qcos", "cos"), ("qexp", "exp"), ("qlog", "log"),
    ("qmax1", "max"), ("qmin1", "min"), ("qsin", "sin"), ("qsqrt", "sqrt"), ("realpart", "real"), ("sngl", "real"),
    ("zabs", "abs"), ("zcos", "cos"), ("zexp", "exp"), ("zlog", "log"), ("zsin", "sin"), ("zsqrt", "sqrt"),
];
